// Package azimuthtest gives tests an Azimuth cluster, which serves DynamoDB's API and can inject faults.
//
//	cluster := azimuthtest.New(t, azimuthtest.Tables("template.yaml"))
//	db := dynamodb.NewFromConfig(cluster.Config())
//	cluster.Verdict(func() {
//		cluster.LoseResponse(azimuthtest.Requests{Operation: "UpdateItem"})
//		countVisit(db)
//	})
//
// A method that fails ends the test as t.Fatal does, so it must be called from the test's goroutine.
package azimuthtest

import (
	"os"
	"testing"
)

// Cluster is a running cluster that belongs to one test.
type Cluster struct {
	// Endpoint is the URL for the SDK.
	Endpoint string
	// ControlURL is the URL of the control API and the web console. It is empty under fault search.
	ControlURL      string
	Region          string
	AccessKeyID     string
	SecretAccessKey string

	t         testing.TB
	variables variables
	warnings  []string
}

// Option is a start option of a cluster.
type Option struct{ flags, tables []string }

// Tables creates the tables that the files define, such as CloudFormation templates. A relative path starts at the
// package's directory.
func Tables(files ...string) Option {
	var option Option
	for _, file := range files {
		_, _ = os.Stat(file) // `go test` discards a cached result only if a file that this process has seen changes.
		option.tables = append(option.tables, "--tables", file)
	}
	return option
}

// Flags sets the flags of `azimuth serve`, in place of the default "--in-memory", "--no-auth".
func Flags(flags ...string) Option {
	return Option{flags: flags}
}

// New returns a cluster that no other test uses until t ends. Then the test's faults and writes are undone, and a later
// test with the same options reuses the cluster. It stops when the process ends, even if the process is killed.
// The first call also hides the user's AWS keys from the process, and sets a proxy that refuses the hosts of AWS.
// New fails if Go ignores that proxy, because the process has sent an HTTP request before.
//
// Under `azimuth run` and `azimuth explore`, New waits for the cluster of that command, which has its own options.
// A parallel test must therefore call t.Parallel before New.
func New(t testing.TB, options ...Option) *Cluster {
	t.Helper()
	var flags, tables []string
	for _, option := range options {
		flags, tables = append(flags, option.flags...), append(tables, option.tables...)
	}
	if isEnclosed() {
		return join(t, flags, tables).Isolate(t)
	}
	if len(flags) == 0 {
		flags = []string{"--in-memory", "--no-auth"}
	}
	server, err := acquireServer(t, append(flags, tables...))
	must(t, err)
	guardProcess(t, server.cluster.variables)
	cluster := server.cluster.isolate(t, server.release)
	requireGuard(t)
	return cluster
}

// Isolate returns the same cluster for a subtest, which sees the parent's data. When the subtest ends, its writes are
// undone and its own faults end. The subtest must not be parallel.
func (c *Cluster) Isolate(t testing.TB) *Cluster {
	t.Helper()
	return c.isolate(t, func() {})
}

// Reset ends all faults and deletes all items. The tables remain.
func (c *Cluster) Reset() {
	c.t.Helper()
	c.Post("/api/reset", Parameters{"tables": "empty"}, nil)
}

func (c *Cluster) isolate(t testing.TB, onUndone func()) *Cluster {
	t.Helper()
	own := *c
	own.t = t
	if c.ControlURL == "" {
		own.dropNewTablesAtEnd()
		return &own
	}
	var snapshot struct {
		Name string `json:"name"`
	}
	own.Post("/api/snapshots", nil, &snapshot)
	inherited := own.listFaults()
	t.Cleanup(func() {
		suspended := own.endFaults(inherited)
		own.Post("/api/snapshots/restore", snapshot, nil)
		own.Post("/api/snapshots/delete", snapshot, nil)
		for _, fault := range suspended {
			own.injectAgain(fault)
		}
		onUndone()
	})
	return &own
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("azimuth: %v", err)
	}
}
