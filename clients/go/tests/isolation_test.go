package tests

import (
	"os"
	"testing"

	"azimuth-db/azimuthtest"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

func TestLaterTestsReuseTheClusterWithoutWritesTablesOrFaults(t *testing.T) {
	endpoints := map[string]bool{}
	for range 2 {
		t.Run("test", func(t *testing.T) {
			cluster, db := start(t)
			endpoints[cluster.Endpoint] = true
			equal(t, createProtectedTable(db), nil)
			equal(t, countVisit(db), nil)
			equal(t, visits(t, db), "1")
			cluster.FailRequests(azimuthtest.Requests{})
		})
	}
	equal(t, len(endpoints), 1)
}

func TestAFixedTokenIsNewInEachTest(t *testing.T) {
	update := types.Update{TableName: pages, Key: home, UpdateExpression: increment, ExpressionAttributeValues: one}
	for range 2 {
		t.Run("test", func(t *testing.T) {
			_, db := start(t)
			_, err := db.TransactWriteItems(ctx, &dynamodb.TransactWriteItemsInput{
				ClientRequestToken: aws.String("fixed"), TransactItems: []types.TransactWriteItem{{Update: &update}},
			})
			equal(t, err, nil)
			equal(t, visits(t, db), "1")
		})
	}
}

func TestASubtestStartsFromItsParentsData(t *testing.T) {
	cluster, db := start(t)
	equal(t, countVisit(db), nil)
	t.Run("subtest", func(t *testing.T) {
		cluster.Isolate(t)
		equal(t, countVisit(db), nil)
		equal(t, visits(t, db), "2")
	})
	equal(t, visits(t, db), "1")
	cluster.Reset()
	equal(t, visits(t, db), "0")
}

func TestAParentsFaultsOutlastItsSubtests(t *testing.T) {
	cluster, db := start(t)
	cluster.FailRequests(azimuthtest.Requests{Operation: "UpdateItem"})
	for range 2 {
		t.Run("subtest", func(t *testing.T) {
			own := cluster.Isolate(t)
			contains(t, addVisit(db, withoutRetries), "InternalServerError")
			equal(t, countVisit(db), nil)
			equal(t, visits(t, db), "1")
			own.Throttle(azimuthtest.Requests{Operation: "UpdateItem"})
			own.FailRequests(azimuthtest.Requests{Operation: "GetItem"})
		})
	}
}

func TestAParentsFaultReturnsAfterTheRestore(t *testing.T) {
	cluster, db := start(t)
	killed := cluster.Inject("kill", azimuthtest.Parameters{"target": "az-1", "forMs": 600_000})
	t.Run("subtest", func(t *testing.T) {
		own := cluster.Isolate(t)
		equal(t, countVisit(db), nil)
		own.Kill("az-2")
	})
	equal(t, visits(t, db), "0")
	// Only an active fault can be healed by its ID.
	cluster.Post("/api/heal", azimuthtest.Parameters{"id": killed.ID}, nil)
}

func TestParallelTestsDoNotShareData(t *testing.T) {
	for range 2 {
		t.Run("test", func(t *testing.T) {
			t.Parallel()
			_, db := start(t)
			for range 20 {
				equal(t, countVisit(db), nil)
			}
			equal(t, visits(t, db), "20")
		})
	}
}

func TestASecondClusterIsSeparateOrRefused(t *testing.T) {
	first, _ := start(t)
	if os.Getenv("AZIMUTH_CONTROL_URL") != "" {
		contains(t, failureOf(t, func(t testing.TB) { start(t) }), "call its Isolate method")
	} else if second, _ := start(t); second.Endpoint == first.Endpoint {
		t.Fatal("one cluster was given out twice")
	}
}

// test/sdks/go-client.test.ts runs this test under fault search, which must find that addVisit is not idempotent.
func TestSubjectOfFaultSearch(t *testing.T) {
	t.Run("a table is left behind", func(t *testing.T) {
		cluster, _ := start(t)
		equal(t, createProtectedTable(dynamodb.NewFromConfig(cluster.FixtureConfig())), nil)
	})
	cluster, db := start(t)
	fixture := dynamodb.NewFromConfig(cluster.FixtureConfig())
	equal(t, createProtectedTable(fixture), nil)
	equal(t, countVisit(fixture), nil)
	equal(t, addVisit(db), nil)
	equal(t, visits(t, fixture), "2")
}
