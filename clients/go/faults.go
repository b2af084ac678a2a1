// This file injects faults. The cluster validates them against its catalog (docs/reference/faults.md).

package azimuthtest

import (
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"
)

// Fault is an injected fault. It ends with the test at the latest.
type Fault struct {
	// ID is empty for a fault that is over when it has been injected, such as a restart.
	ID string
	// Processes are the affected processes, such as the node that "leader of Orders" stood for.
	Processes []string

	cluster *Cluster
}

// Requests selects the requests that a fault affects. A field with its zero value does not limit the selection.
type Requests struct {
	// Operation is DynamoDB's name of an operation, such as "PutItem".
	Operation string `json:"operation,omitempty"`
	Table     string `json:"table,omitempty"`
	// Key and SortKey are values: a string, a number in digits, or binary in base64.
	Key       string `json:"key,omitempty"`
	SortKey   string `json:"sortKey,omitempty"`
	KeyPrefix string `json:"keyPrefix,omitempty"`
	// Percent is the share of the matching requests to select, and Seed makes that selection repeatable.
	Percent float64 `json:"percent,omitempty"`
	Seed    uint32  `json:"seed,omitempty"`
	// Nth is the first matching call to select, counted from 1, and Times is the number of calls.
	Nth   int `json:"nth,omitempty"`
	Times int `json:"times,omitempty"`
	// Attempts is the number of affected attempts of each call. With Nth or Times its default is 1.
	Attempts int `json:"attempts,omitempty"`
}

// Inject injects any fault of the catalog, as in Inject("delay", Parameters{"target": "az-1", "ms": 50}).
func (c *Cluster) Inject(kind string, parameters Parameters) *Fault {
	c.t.Helper()
	body := Parameters{"kind": kind}
	maps.Copy(body, parameters)
	return c.inject(body)
}

// Kill crashes a zone ("az-2"), a process ("node-1") or "leader of TABLE". Healing starts it again.
func (c *Cluster) Kill(target string) *Fault {
	c.t.Helper()
	return c.Inject("kill", Parameters{"target": target})
}

// Pause freezes the target.
func (c *Cluster) Pause(target string) *Fault {
	c.t.Helper()
	return c.Inject("pause", Parameters{"target": target})
}

// Cut injects a network partition between the target and all other processes.
func (c *Cluster) Cut(target string) *Fault {
	c.t.Helper()
	return c.Inject("cut", Parameters{"target": target})
}

// LoseResponse executes a request and breaks its connection. It affects the first matching request, unless Nth, Times
// or Percent selects others.
func (c *Cluster) LoseResponse(requests Requests) *Fault {
	c.t.Helper()
	if requests.Nth == 0 && requests.Times == 0 && requests.Percent == 0 {
		requests.Nth = 1
	}
	return c.responses("lost", requests, 0)
}

// Throttle rejects the requests with ProvisionedThroughputExceededException.
func (c *Cluster) Throttle(requests Requests) *Fault {
	c.t.Helper()
	return c.responses("ProvisionedThroughputExceededException", requests, 0)
}

// FailRequests rejects the requests with InternalServerError.
func (c *Cluster) FailRequests(requests Requests) *Fault {
	c.t.Helper()
	return c.responses("InternalServerError", requests, 0)
}

// DelayResponses executes the requests and delays their responses.
func (c *Cluster) DelayResponses(requests Requests, delay time.Duration) *Fault {
	c.t.Helper()
	return c.responses("late", requests, delay)
}

// Heal ends all faults, and starts every process that is down.
func (c *Cluster) Heal() {
	c.t.Helper()
	c.Post("/api/heal", nil, nil)
}

// Heal ends the fault, unless it has ended already.
func (f *Fault) Heal() {
	f.cluster.t.Helper()
	if f.ID == "" {
		return
	}
	err := f.cluster.post("/api/heal", Parameters{"id": f.ID}, nil)
	var rejected *rejection
	if !errors.As(err, &rejected) || rejected.status != http.StatusNotFound {
		must(f.cluster.t, err)
	}
}

type listedFault struct {
	ID    string
	Fault Parameters
	Since float64
	Until *float64
}

// endFaults ends a test's own faults. It also ends and returns the inherited ones that the test has replaced or that
// could block a restore. Request faults never affect a restore, so they can stay active and keep their count.
func (c *Cluster) endFaults(inherited []listedFault) (suspended []listedFault) {
	c.t.Helper()
	active := c.listFaults()
	var ending []string
	for _, each := range active {
		if at := slices.IndexFunc(inherited, func(other listedFault) bool { return other.ID == each.ID }); at >= 0 {
			// The cluster lists "responses" as "answers".
			kind := each.Fault["kind"]
			if (kind == "answers" || kind == "endpoint") && inherited[at].Since == each.Since {
				continue
			}
			suspended = append(suspended, inherited[at])
		}
		ending = append(ending, each.ID)
	}
	if len(ending) == len(active) {
		c.Post("/api/reset", Parameters{"tables": "keep"}, nil)
		return suspended
	}
	for _, id := range ending {
		(&Fault{ID: id, cluster: c}).Heal()
	}
	return suspended
}

// injectAgain injects a fault for the rest of its duration, which the cluster requires to cover the ramps.
func (c *Cluster) injectAgain(listed listedFault) {
	c.t.Helper()
	if listed.Until != nil {
		restMs := int64(*listed.Until) - time.Now().UnixMilli()
		if restMs <= 0 {
			return
		}
		upMs, _ := listed.Fault["rampUpMs"].(float64)
		downMs, _ := listed.Fault["rampDownMs"].(float64)
		listed.Fault["forMs"] = max(restMs, int64(upMs+downMs))
	}
	c.inject(listed.Fault)
}

func (c *Cluster) listFaults() []listedFault {
	c.t.Helper()
	var reply struct{ Faults []listedFault }
	must(c.t, c.call(http.MethodGet, "/api/faults", nil, &reply))
	return reply.Faults
}

func (c *Cluster) responses(effect string, requests Requests, delay time.Duration) *Fault {
	c.t.Helper()
	return c.inject(struct {
		Requests
		Kind    string `json:"kind"`
		Effect  string `json:"effect"`
		DelayMs int64  `json:"ms,omitempty"`
	}{requests, "responses", effect, delay.Milliseconds()})
}

func (c *Cluster) inject(body any) *Fault {
	c.t.Helper()
	var reply struct{ Faults []Fault }
	c.Post("/api/faults", body, &reply)
	var fault Fault
	if len(reply.Faults) > 0 {
		fault = reply.Faults[0]
	}
	fault.cluster = c
	return &fault
}
