// This file cleans up under fault search, which has no control API and so no snapshots.

package azimuthtest

import (
	"fmt"
	"net/http"
	"slices"
	"time"
)

const (
	// Fault search injects no fault into a request with this header.
	exemptHeader  = "X-Azimuth-No-Faults"
	deleteTimeout = time.Minute
)

func (c *Cluster) dropNewTablesAtEnd() {
	c.t.Helper()
	before := c.listTables()
	c.t.Cleanup(func() {
		for _, name := range c.listTables() {
			if !slices.Contains(before, name) {
				must(c.t, c.dropTable(name))
			}
		}
	})
}

func (c *Cluster) listTables() []string {
	c.t.Helper()
	var names []string
	input := Parameters{}
	for {
		var page struct {
			TableNames             []string
			LastEvaluatedTableName string
		}
		must(c.t, c.callDynamoDB("ListTables", input, &page))
		names = append(names, page.TableNames...)
		if page.LastEvaluatedTableName == "" {
			return names
		}
		input["ExclusiveStartTableName"] = page.LastEvaluatedTableName
	}
}

// dropTable retries, because the table may be protected, or still being created or updated.
func (c *Cluster) dropTable(name string) error {
	var err error
	for deadline := time.Now().Add(deleteTimeout); time.Now().Before(deadline); time.Sleep(pollInterval) {
		if err = c.callDynamoDB("DeleteTable", Parameters{"TableName": name}, nil); err != nil {
			_ = c.callDynamoDB("UpdateTable", Parameters{"TableName": name, "DeletionProtectionEnabled": false}, nil)
		}
		if !slices.Contains(c.listTables(), name) {
			return nil
		}
	}
	return fmt.Errorf("the table %s still exists after %s: %v", name, deleteTimeout, err)
}

// callDynamoDB does not sign, because the cluster of a search checks no signatures.
func (c *Cluster) callDynamoDB(operation string, input Parameters, output any) error {
	header := http.Header{
		"Content-Type": {"application/x-amz-json-1.0"},
		"X-Amz-Target": {"DynamoDB_20120810." + operation},
		exemptHeader:   {"1"},
	}
	return sendJSON(http.MethodPost, c.Endpoint, header, input, output)
}
