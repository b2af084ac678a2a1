package tests

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"azimuth-db/azimuthtest"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

var (
	ctx       = context.Background()
	pages     = aws.String("Pages")
	home      = map[string]types.AttributeValue{"id": &types.AttributeValueMemberS{Value: "home"}}
	increment = aws.String("ADD visits :one")
	one       = map[string]types.AttributeValue{":one": &types.AttributeValueMemberN{Value: "1"}}
)

func start(t testing.TB) (*azimuthtest.Cluster, *dynamodb.Client) {
	cluster := azimuthtest.New(t, azimuthtest.Tables("testdata/template.yaml"))
	return cluster, dynamodb.NewFromConfig(cluster.Config())
}

// countVisit is idempotent, because the SDK repeats the transaction's ClientRequestToken.
func countVisit(db *dynamodb.Client) error {
	update := types.Update{TableName: pages, Key: home, UpdateExpression: increment, ExpressionAttributeValues: one}
	items := []types.TransactWriteItem{{Update: &update}}
	_, err := db.TransactWriteItems(ctx, &dynamodb.TransactWriteItemsInput{TransactItems: items})
	return err
}

// addVisit counts twice if its response is lost.
func addVisit(db *dynamodb.Client, options ...func(*dynamodb.Options)) error {
	_, err := db.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: pages, Key: home, UpdateExpression: increment, ExpressionAttributeValues: one,
	}, options...)
	return err
}

func withoutRetries(options *dynamodb.Options) { options.Retryer = aws.NopRetryer{} }

func visits(t testing.TB, db *dynamodb.Client) string {
	t.Helper()
	output, err := db.GetItem(ctx, &dynamodb.GetItemInput{TableName: pages, Key: home, ConsistentRead: aws.Bool(true)})
	equal(t, err, nil)
	if count, exists := output.Item["visits"].(*types.AttributeValueMemberN); exists {
		return count.Value
	}
	return "0"
}

func createProtectedTable(db *dynamodb.Client) error {
	_, err := db.CreateTable(ctx, &dynamodb.CreateTableInput{
		TableName:                 aws.String("Drafts"),
		BillingMode:               types.BillingModePayPerRequest,
		KeySchema:                 []types.KeySchemaElement{{AttributeName: aws.String("id"), KeyType: "HASH"}},
		AttributeDefinitions:      []types.AttributeDefinition{{AttributeName: aws.String("id"), AttributeType: "S"}},
		DeletionProtectionEnabled: aws.Bool(true),
	})
	return err
}

func equal[T comparable](t testing.TB, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func contains(t testing.TB, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Fatalf("%q is not in: %v", want, got)
	}
}

// recorder is a test whose failures are recorded instead of reported.
type recorder struct {
	testing.TB
	failures strings.Builder
}

func (r *recorder) Errorf(format string, values ...any) { fmt.Fprintf(&r.failures, format, values...) }

func (r *recorder) Fatalf(format string, values ...any) {
	r.Errorf(format, values...)
	runtime.Goexit()
}

func failureOf(t *testing.T, test func(testing.TB)) string {
	var recorded recorder
	t.Run("expected failure", func(t *testing.T) {
		recorded.TB = t
		done := make(chan struct{})
		go func() {
			defer close(done)
			test(&recorded)
		}()
		<-done
	})
	return recorded.failures.String()
}
