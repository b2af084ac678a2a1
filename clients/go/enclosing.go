// This file joins the cluster of an enclosing `azimuth run` or `azimuth explore`. `go test` runs packages and parallel
// tests at the same time, and they would undo each other's writes, so a file lock admits one test at a time.

package azimuthtest

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofrs/flock"
)

const (
	controlVariable = "AZIMUTH_CONTROL_URL"
	searchVariable  = "AZIMUTH_FAULT_SEARCH"
	lockTimeout     = 9 * time.Minute // It is below the default limit of `go test`, which would not name the cause.
	pollInterval    = 10 * time.Millisecond
)

// holder is the name of the test of this process that has the lock.
var holder atomic.Pointer[string]

func isEnclosed() bool {
	return firstVariable("", controlVariable, searchVariable) != ""
}

func join(t testing.TB, flags, tables []string) *Cluster {
	t.Helper()
	cluster := &Cluster{
		Endpoint:        firstVariable("", "AWS_ENDPOINT_URL_DYNAMODB", "AWS_ENDPOINT_URL"),
		Region:          firstVariable("us-east-1", "AWS_REGION", "AWS_DEFAULT_REGION"),
		AccessKeyID:     firstVariable("any", "AWS_ACCESS_KEY_ID"),
		SecretAccessKey: firstVariable("any", "AWS_SECRET_ACCESS_KEY"),
		t:               t,
	}
	if cluster.Endpoint == "" {
		t.Fatalf("azimuth: to use the cluster of %s, also set AWS_ENDPOINT_URL_DYNAMODB", controlVariable)
	}
	if os.Getenv(searchVariable) == "" {
		cluster.ControlURL = os.Getenv(controlVariable)
	}
	if len(flags) > 0 {
		t.Logf("azimuth: the enclosing command started the cluster, so it needs `%s`", strings.Join(flags, " "))
	}
	must(t, lockUntilEnd(t, cluster.Endpoint))
	if len(tables) > 0 && !cluster.hasTables() {
		t.Fatalf("azimuth: the enclosing command's cluster has no tables: give it `%s`", strings.Join(tables, " "))
	}
	return cluster
}

func (c *Cluster) hasTables() bool {
	if c.ControlURL == "" {
		return len(c.listTables()) > 0
	}
	var snapshot struct {
		Name   string
		Tables []any
	}
	c.Post("/api/snapshots", nil, &snapshot)
	c.Post("/api/snapshots/delete", Parameters{"name": snapshot.Name}, nil)
	return len(snapshot.Tables) > 0
}

func lockUntilEnd(t testing.TB, endpoint string) error {
	name := t.Name()
	if current := holder.Load(); current != nil && strings.HasPrefix(name+"/", *current+"/") {
		return fmt.Errorf("%s already has the enclosing command's only cluster: call its Isolate method", *current)
	}
	file := fmt.Sprintf("azimuth-%d-%s.lock", os.Getuid(), url.QueryEscape(endpoint))
	lock := flock.New(filepath.Join(os.TempDir(), file))
	ctx, cancel := context.WithTimeout(context.Background(), lockTimeout)
	defer cancel()
	if _, err := lock.TryLockContext(ctx, pollInterval); errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("other tests have kept the cluster for %s; t.Parallel must come before New", lockTimeout)
	} else if err != nil {
		return err
	}
	holder.Store(&name)
	t.Cleanup(func() {
		holder.Store(nil)
		must(t, lock.Unlock())
	})
	return nil
}

func firstVariable(fallback string, names ...string) string {
	for _, name := range names {
		if value := os.Getenv(name); value != "" {
			return value
		}
	}
	return fallback
}
