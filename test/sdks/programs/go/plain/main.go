// This is the program that test/sdks/sdks.ts describes, with net/http alone, which compiles in a few seconds.
package main

import (
	"log"
	"net/http"
	"os"
	"strings"
)

func main() {
	body := strings.NewReader(`{"TableName": "Orders", "Item": {"id": {"S": "order-1"}}}`)
	request, err := http.NewRequest("POST", os.Args[2], body)
	if err != nil {
		log.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/x-amz-json-1.0")
	request.Header.Set("X-Amz-Target", "DynamoDB_20120810.PutItem")
	response, err := http.DefaultClient.Do(request)
	if err != nil || response.StatusCode != http.StatusOK {
		log.Fatal(response, err)
	}
}
