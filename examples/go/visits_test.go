// Counts a visit while a zone is down and a response is lost, and asks Azimuth for its verdict.
package visits

import (
	"context"
	"fmt"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

// countVisit is the code under test. A transaction is idempotent, because the SDK repeats its ClientRequestToken.
// With a plain UpdateItem the test fails with the finding "applied twice".
func countVisit(db *dynamodb.Client) error {
	_, err := db.TransactWriteItems(context.Background(), &dynamodb.TransactWriteItemsInput{
		TransactItems: []types.TransactWriteItem{{Update: &types.Update{
			TableName:                 aws.String("Pages"),
			Key:                       map[string]types.AttributeValue{"id": &types.AttributeValueMemberS{Value: "home"}},
			UpdateExpression:          aws.String("ADD visits :one"),
			ExpressionAttributeValues: map[string]types.AttributeValue{":one": &types.AttributeValueMemberN{Value: "1"}},
		}}},
	})
	return err
}

func TestAVisitCountsOnce(t *testing.T) {
	azimuth := startCluster(t)
	db := azimuth.client()
	_, err := db.CreateTable(context.Background(), &dynamodb.CreateTableInput{
		TableName:            aws.String("Pages"),
		BillingMode:          types.BillingModePayPerRequest,
		KeySchema:            []types.KeySchemaElement{{AttributeName: aws.String("id"), KeyType: "HASH"}},
		AttributeDefinitions: []types.AttributeDefinition{{AttributeName: aws.String("id"), AttributeType: "S"}},
	})
	must(t, err)

	id := azimuth.post(t, "/api/observations", `{}`)["id"]
	azimuth.post(t, "/api/faults", `{"kind": "kill", "target": "az-2"}`)
	azimuth.post(t, "/api/faults", `{"kind": "responses", "effect": "lost", "table": "Pages", "nth": 1}`)
	must(t, countVisit(db))
	verdict := azimuth.post(t, "/api/observations/verdict", fmt.Sprintf(`{"id": %q}`, id))
	if verdict["result"] != "passed" {
		t.Fatal(verdict["text"])
	}
}
