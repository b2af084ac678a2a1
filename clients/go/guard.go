// This file keeps the test process away from AWS, with the variables that `azimuth serve --guard` gives for it.
// Go reads the proxy variables only once, and tests may be parallel, so the first guard lasts until the process ends.

package azimuthtest

import (
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// variables are changes to the environment, with nil for a variable to remove.
type variables map[string]*string

var (
	guardVariable    = regexp.MustCompile(`^(AWS|AMAZON)_|(?i)_proxy$`)
	locationVariable = regexp.MustCompile(`^AWS_(ENDPOINT_URL|REGION|DEFAULT_REGION)`)
	refusalEvent     = regexp.MustCompile(`(?m)^refused (.+)$`)
)

var guard struct {
	sync.Mutex
	// replaced has the user's own values.
	replaced   variables
	eventsFile string
	// isProxyIgnored is true if net/http had read the proxy variables before they were replaced.
	isProxyIgnored bool
}

// guardProcess also fails the test after a refusal, because the application may have swallowed the error.
func guardProcess(t testing.TB, changes variables) {
	t.Helper()
	guard.Lock()
	defer guard.Unlock()
	if folder := changes["AZIMUTH_GUARD"]; guard.replaced == nil && folder != nil {
		guard.replaced, guard.eventsFile = variables{}, filepath.Join(*folder, "events")
		for name, value := range changes {
			if guardVariable.MatchString(name) && !locationVariable.MatchString(name) {
				must(t, replaceVariable(name, value))
			}
		}
		if proxy := changes["HTTPS_PROXY"]; proxy != nil {
			guard.isProxyIgnored = !isProxyForAWS(*proxy)
		}
	}
	earlier := len(refusedHosts())
	t.Cleanup(func() {
		if hosts := refusedHosts(); len(hosts) > earlier {
			t.Errorf("azimuth: a request to %s was refused, because the host belongs to AWS; use Config or Setenv",
				strings.Join(slices.Compact(hosts[earlier:]), ", "))
		}
	})
}

// isProxyForAWS asks net/http which proxy it would use, and sends nothing.
func isProxyForAWS(proxy string) bool {
	used, err := http.ProxyFromEnvironment(&http.Request{URL: &url.URL{Scheme: "https", Host: "amazonaws.com"}})
	return err == nil && used != nil && used.String() == proxy
}

// requireGuard ends a test that could reach AWS. Nothing makes net/http read the proxy variables again.
func requireGuard(t testing.TB) {
	t.Helper()
	guard.Lock()
	defer guard.Unlock()
	if guard.isProxyIgnored {
		t.Fatalf("azimuth: requests to AWS cannot be refused, because the process sent an HTTP request before the " +
			"first New; use `azimuth run -- go test`, call New before that request, or set AZIMUTH_ALLOW_AWS=1")
	}
}

func replaceVariable(name string, value *string) error {
	guard.replaced[name] = nil
	if own, isSet := os.LookupEnv(name); isSet {
		guard.replaced[name] = &own
	}
	if value == nil {
		return os.Unsetenv(name)
	}
	return os.Setenv(name, *value)
}

func refusedHosts() []string {
	events, _ := os.ReadFile(guard.eventsFile) // The file exists only after the first event.
	var hosts []string
	for _, match := range refusalEvent.FindAllSubmatch(events, -1) {
		hosts = append(hosts, string(match[1]))
	}
	return hosts
}

// unguardedEnvironment returns the environment for another cluster, without the settings of earlier ones.
func unguardedEnvironment() []string {
	guard.Lock()
	defer guard.Unlock()
	environment := slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		_, isReplaced := guard.replaced[name]
		return isReplaced
	})
	for name, value := range guard.replaced {
		if value != nil {
			environment = append(environment, name+"="+*value)
		}
	}
	return environment
}
