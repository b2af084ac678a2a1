// A test harness on the launcher contract (docs/reference/launcher.md). Copy this file into your package.
package visits

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
)

// cluster is the line that `azimuth serve` prints when it is ready.
type cluster struct {
	Endpoint, ControlURL, Region string
	Credentials                  aws.Credentials
}

// startCluster starts a cluster that ends with the test, even if the test process is killed.
func startCluster(t *testing.T) cluster {
	t.Helper()
	words := strings.Fields(os.Getenv("AZIMUTH_COMMAND"))
	if len(words) == 0 {
		words = []string{"azimuth"}
	}
	serve := exec.Command(words[0], append(words[1:], "serve", "--port", "0", "--in-memory")...)
	serve.Stderr = os.Stderr
	stdin, err := serve.StdinPipe()
	must(t, err)
	stdout, err := serve.StdoutPipe()
	must(t, err)
	must(t, serve.Start())
	t.Cleanup(func() {
		stdin.Close()
		serve.Wait()
	})
	var ready cluster
	if err := json.NewDecoder(stdout).Decode(&ready); err != nil {
		t.Fatalf("azimuth serve did not start: %v", err)
	}
	return ready
}

func (c cluster) client() *dynamodb.Client {
	return dynamodb.New(dynamodb.Options{
		Region:           c.Region,
		EndpointResolver: dynamodb.EndpointResolverFromURL(c.Endpoint),
		Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return c.Credentials, nil
		}),
	})
}

// post calls the control API (docs/reference/control-api.yaml) and returns the response's body.
func (c cluster) post(t *testing.T, path, body string) map[string]any {
	t.Helper()
	response, err := http.Post(c.ControlURL+path, "application/json", strings.NewReader(body))
	must(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(t, err)
	if response.StatusCode != http.StatusOK {
		t.Fatalf("POST %s: %s", path, bytes.TrimSpace(text))
	}
	var result map[string]any
	must(t, json.Unmarshal(text, &result))
	return result
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
