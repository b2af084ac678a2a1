// This program stores 20 orders a second, whether or not earlier ones have finished. With TIMEOUT_MS and ATTEMPTS it
// uses those settings, and otherwise the SDK's defaults. docs/guides/sdk-settings.md describes the experiment.
package main

import (
	"context"
	"crypto/rand"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

func main() {
	ctx := context.Background()
	var options []func(*config.LoadOptions) error
	if os.Getenv("TIMEOUT_MS") != "" {
		timeout := time.Duration(number("TIMEOUT_MS")) * time.Millisecond
		options = append(options,
			config.WithHTTPClient(awshttp.NewBuildableClient().WithTimeout(timeout)),
			config.WithRetryMaxAttempts(number("ATTEMPTS")))
	}
	settings, err := config.LoadDefaultConfig(ctx, options...)
	if err != nil {
		log.Fatal(err)
	}
	client := dynamodb.NewFromConfig(settings)
	for range time.Tick(50 * time.Millisecond) {
		go storeOrder(ctx, client)
	}
}

func storeOrder(ctx context.Context, client *dynamodb.Client) {
	_, err := client.PutItem(ctx, &dynamodb.PutItemInput{
		TableName: aws.String("Orders"),
		Item:      map[string]types.AttributeValue{"id": &types.AttributeValueMemberS{Value: rand.Text()}},
	})
	if err != nil {
		log.Print("order failed: ", err)
	}
}

func number(variable string) int {
	value, err := strconv.Atoi(os.Getenv(variable))
	if err != nil {
		log.Fatalf("%s must be a whole number", variable)
	}
	return value
}
