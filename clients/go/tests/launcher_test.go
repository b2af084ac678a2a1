package tests

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"azimuth-db/azimuthtest"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
)

// initialEnvironment lacks the variables that the first New sets.
var initialEnvironment = os.Environ()

func TestTheDefaultConfigurationReachesAClusterThatChecksSignatures(t *testing.T) {
	cluster := azimuthtest.New(t, azimuthtest.Flags("--in-memory"))
	cluster.Setenv()
	settings, err := config.LoadDefaultConfig(ctx, config.WithSharedConfigProfile("default"))
	equal(t, err, nil)
	equal(t, aws.ToString(settings.BaseEndpoint), cluster.Endpoint)
	equal(t, createProtectedTable(dynamodb.NewFromConfig(settings)), nil)
	contains(t, createProtectedTable(dynamodb.NewFromConfig(cluster.Config())), "ResourceInUseException")
}

func TestARequestToAWSFailsTheTestEvenIfTheErrorIsSwallowed(t *testing.T) {
	addresses, err := net.InterfaceAddrs()
	equal(t, err, nil)
	for _, address := range addresses {
		if !address.(*net.IPNet).IP.IsLoopback() {
			t.Skip("it needs a loopback-only network namespace")
		}
	}
	const host = "dynamodb.xx-test-1.amazonaws.com"
	contains(t, failureOf(t, func(t testing.TB) {
		_, db := start(t)
		toAWS := func(options *dynamodb.Options) { options.BaseEndpoint = aws.String("https://" + host) }
		_ = addVisit(db, withoutRetries, toAWS)
	}), "a request to "+host+" was refused")
}

func TestAnEarlierHTTPRequestFailsEachNewUnlessAWSIsAllowed(t *testing.T) {
	// Only a new process has not yet read the proxy variables.
	if os.Getenv("IS_NEW_PROCESS") == "" {
		for _, allowsAWS := range []string{"", "1"} {
			child := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
			child.Env = append(initialEnvironment, "IS_NEW_PROCESS=1", "AZIMUTH_ALLOW_AWS="+allowsAWS)
			output, _ := child.CombinedOutput()
			contains(t, string(output), "\n--- PASS: "+t.Name())
		}
		return
	}
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	response, err := http.Get(server.URL)
	equal(t, err, nil)
	equal(t, response.Body.Close(), nil)
	for range 2 {
		failure := failureOf(t, func(t testing.TB) { azimuthtest.New(t) })
		if os.Getenv("AZIMUTH_ALLOW_AWS") == "" {
			contains(t, failure, "sent an HTTP request before the first New")
		} else {
			equal(t, failure, "")
		}
	}
}

func TestAFailedStartNamesItsCause(t *testing.T) {
	failure := failureOf(t, func(t testing.TB) { azimuthtest.New(t, azimuthtest.Tables("absent.yaml")) })
	contains(t, failure, "did not start a cluster\nazimuth: ")
}

type logRecorder struct {
	testing.TB
	log string
}

func (r *logRecorder) Logf(format string, values ...any) { r.log += fmt.Sprintf(format, values...) }

func TestTheWarningsAboutTableFilesAreLogged(t *testing.T) {
	file := filepath.Join(t.TempDir(), "t.yaml")
	equal(t, os.WriteFile(file, []byte("Resources:\n  Orders: {Type: 'AWS::Serverless::SimpleTable'}\n"+
		"  Fn::Transform: {Name: 'AWS::Include', Parameters: {Location: 's3://bucket/more.yaml'}}\n"), 0o600), nil)
	recorded := &logRecorder{TB: t}
	azimuthtest.New(recorded, azimuthtest.Tables(file))
	contains(t, recorded.log, "t.yaml:3")
}

func TestTheCommandIsFoundWithoutNpx(t *testing.T) {
	project := filepath.Join(t.TempDir(), "my project")
	script := func(path string) string {
		file := filepath.Join(project, path)
		equal(t, os.MkdirAll(filepath.Dir(file), 0o755), nil)
		text := fmt.Sprintf("#!/bin/sh\necho {}\necho ran %s $1 $npm_config_yes >&2\n", path)
		equal(t, os.WriteFile(file, []byte(text), 0o755), nil)
		return file
	}
	failure := func() string { return failureOf(t, func(t testing.TB) { azimuthtest.New(t) }) }
	npx := script("bin/npx")
	t.Chdir(filepath.Dir(npx))
	t.Setenv("PATH", filepath.Dir(npx))
	t.Setenv("AZIMUTH_COMMAND", "")
	contains(t, failure(), "neither in node_modules/.bin nor on PATH")
	script("bin/azimuth")
	contains(t, failure(), "ran bin/azimuth serve")
	script("node_modules/.bin/azimuth")
	contains(t, failure(), "ran node_modules/.bin/azimuth serve")
	t.Setenv("AZIMUTH_COMMAND", `"`+npx+`" azimuth`)
	contains(t, failure(), "ran bin/npx azimuth false")
}
