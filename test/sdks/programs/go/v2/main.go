// This is the program that test/sdks/sdks.ts describes, with the SDK for Go v2.
package main

import (
	"context"
	"log"
	"os"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

func main() {
	mode, endpoint, profile := os.Args[1], os.Args[2], os.Args[3]
	ctx := context.Background()
	settings, err := config.LoadDefaultConfig(ctx, config.WithSharedConfigProfile(profile))
	if err != nil {
		log.Fatal(err)
	}
	client := dynamodb.NewFromConfig(settings, func(options *dynamodb.Options) {
		if endpoint != "" {
			options.BaseEndpoint = &endpoint
		}
	})
	_, err = client.PutItem(ctx, &dynamodb.PutItemInput{
		TableName: aws.String("Orders"),
		Item:      map[string]types.AttributeValue{"id": &types.AttributeValueMemberS{Value: "order-1"}},
	})
	if err != nil && mode == "right" {
		log.Fatal(err)
	}
}
