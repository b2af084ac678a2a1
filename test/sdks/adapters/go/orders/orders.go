// Package orders is the application of go.test.ts.
package orders

import (
	"net/http"
	"os"
	"strings"
)

// Put sends a request that names the table.
func Put(table string) {
	request, _ := http.NewRequest("POST", os.Getenv("ENDPOINT"), strings.NewReader(`{"TableName":"`+table+`"}`))
	request.Header.Set("X-Amz-Target", "DynamoDB_20120810.PutItem")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		panic(err)
	}
	response.Body.Close()
}
