// This is the program that test/sdks/sdks.ts describes, with the SDK for Go v1.
package main

//lint:file-ignore SA1019 The deprecated SDK is the subject of the test.

import (
	"log"
	"os"

	"github.com/aws/aws-sdk-go/aws"
	"github.com/aws/aws-sdk-go/aws/session"
	"github.com/aws/aws-sdk-go/service/dynamodb"
)

func main() {
	mode, endpoint, profile := os.Args[1], os.Args[2], os.Args[3]
	options := session.Options{Profile: profile}
	if endpoint != "" {
		options.Config.Endpoint = &endpoint
	}
	client := dynamodb.New(session.Must(session.NewSessionWithOptions(options)))
	_, err := client.PutItem(&dynamodb.PutItemInput{
		TableName: aws.String("Orders"),
		Item:      map[string]*dynamodb.AttributeValue{"id": {S: aws.String("order-1")}},
	})
	if err != nil && mode == "right" {
		log.Fatal(err)
	}
}
