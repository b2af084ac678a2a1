// This file starts clusters with `azimuth serve` (docs/reference/launcher.md), and keeps them for later tests.

package azimuthtest

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	startTimeout = 2 * time.Minute
	stopTimeout  = 30 * time.Second
)

// server is a process of `azimuth serve`. It exits when its input closes, which the system does when this process ends.
type server struct {
	cluster *Cluster
	process *exec.Cmd
	input   io.Closer
	isIdle  bool
}

// pool keeps every server reachable, because the garbage collector would close its input.
var pool struct {
	sync.Mutex
	servers []*server
}

func acquireServer(t testing.TB, flags []string) (*server, error) {
	words, err := findCommand()
	if err != nil {
		return nil, err
	}
	words = append(words, "serve", "--guard")
	if !slices.ContainsFunc(flags, func(flag string) bool { return strings.HasPrefix(flag+"=", "--port=") }) {
		words = append(words, "--port", "0")
	}
	process := exec.Command(words[0], append(words[1:], flags...)...)
	if process.Dir, err = os.Getwd(); err != nil {
		return nil, err
	}
	if found := takeIdle(process); found != nil {
		return found, nil
	}
	return startServer(t, process)
}

func takeIdle(wanted *exec.Cmd) *server {
	pool.Lock()
	defer pool.Unlock()
	for _, found := range pool.servers {
		if found.isIdle && found.process.Dir == wanted.Dir && slices.Equal(found.process.Args, wanted.Args) {
			found.isIdle = false
			return found
		}
	}
	return nil
}

func startServer(t testing.TB, process *exec.Cmd) (*server, error) {
	// `go test` would wait for a process that has inherited its standard error.
	var messages bytes.Buffer
	process.Stderr = &messages
	process.WaitDelay = time.Second
	// A command such as `npx azimuth` must fail rather than download a package.
	process.Env = append(unguardedEnvironment(), "npm_config_yes=false")
	input, err := process.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := process.Start(); err != nil {
		return nil, fmt.Errorf("%s cannot be run: %w", process.Args[0], err)
	}
	started := &server{process: process, input: input}
	ready := make(chan *Cluster, 1)
	go func() { ready <- readCluster(output) }()
	problem := "did not start a cluster"
	select {
	case started.cluster = <-ready:
	case <-time.After(startTimeout):
		problem += " within " + startTimeout.String()
	}
	if started.cluster == nil {
		started.stop()
		return nil, fmt.Errorf("`%s` %s\n%s", process, problem, bytes.TrimSpace(messages.Bytes()))
	}
	for _, warning := range started.cluster.warnings {
		t.Logf("azimuth: warning: %s", warning)
	}
	pool.Lock()
	defer pool.Unlock()
	pool.servers = append(pool.servers, started)
	return started, nil
}

// readCluster skips other output, such as that of a wrapper script. It returns nil if the output ends first.
func readCluster(output io.Reader) *Cluster {
	for lines := bufio.NewScanner(output); lines.Scan(); {
		var ready struct {
			Cluster
			Credentials struct{ AccessKeyID, SecretAccessKey string }
			Environment variables
			Warnings    []string
		}
		if json.Unmarshal(lines.Bytes(), &ready) == nil && ready.ControlURL != "" {
			ready.AccessKeyID, ready.SecretAccessKey = ready.Credentials.AccessKeyID, ready.Credentials.SecretAccessKey
			ready.variables, ready.warnings = ready.Environment, ready.Warnings
			return &ready.Cluster
		}
	}
	return nil
}

func (s *server) release() {
	pool.Lock()
	defer pool.Unlock()
	s.isIdle = true
}

// stop ignores errors, because it runs only after a failure that is reported.
func (s *server) stop() {
	_ = s.input.Close()
	kill := time.AfterFunc(stopTimeout, func() { _ = s.process.Process.Kill() })
	defer kill.Stop()
	_ = s.process.Wait()
}
