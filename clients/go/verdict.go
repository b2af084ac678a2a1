// This file asks the cluster for its verdict on the traffic of a function (docs/guides/drills.md).

package azimuthtest

// Report is the verdict on the traffic of a function.
type Report struct {
	// Result is "passed", "failed", or "inconclusive" if the function has tested nothing.
	Result string
	// Text is the report as a drill prints it.
	Text string
	// Findings are the bugs that certainly happened, and Warnings are behaviour that only looks suspicious.
	Findings, Warnings []Finding
}

// Finding is a bug in the application, or a suspicion of one.
type Finding struct {
	// Type is for example "applied twice".
	Type  string
	Table string
	// Key is the item's key as JSON. It is empty if the finding is not about one item.
	Key        string
	Attributes []string
	Message    string
	Fix        string
}

// Rule changes what a verdict accepts. It is an [Expect] or an [Ignore].
type Rule interface{ addTo(*verdictRequest) }

// Expect adds assertions of a drill, as in Expect{"errors": "1%", "latency": "p99 2s"}.
type Expect map[string]any

// Ignore omits the findings that match all of its fields that are set.
type Ignore struct {
	Type      string `json:"type,omitempty"`
	Table     string `json:"table,omitempty"`
	Attribute string `json:"attribute,omitempty"`
}

type verdictRequest struct {
	ID     string   `json:"id"`
	Expect []Expect `json:"expect,omitempty"`
	Ignore []Ignore `json:"ignore,omitempty"`
}

func (e Expect) addTo(request *verdictRequest) { request.Expect = append(request.Expect, e) }
func (i Ignore) addTo(request *verdictRequest) { request.Ignore = append(request.Ignore, i) }

// Verdict records the traffic of work and then ends all faults. It fails the test unless the result is "passed".
func (c *Cluster) Verdict(work func(), rules ...Rule) Report {
	c.t.Helper()
	report := c.Observe(work, rules...)
	if report.Result != "passed" {
		c.t.Fatalf("azimuth: the verdict is %q\n%s", report.Result, report.Text)
	}
	for _, warning := range report.Warnings {
		c.t.Logf("azimuth: warning: %s: %s Fix: %s", warning.Type, warning.Message, warning.Fix)
	}
	return report
}

// Observe is like Verdict, but accepts any result. If work ends the test or panics, the report is logged.
func (c *Cluster) Observe(work func(), rules ...Rule) Report {
	c.t.Helper()
	var observation struct{ ID string }
	c.Post("/api/observations", nil, &observation)
	request := verdictRequest{ID: observation.ID}
	for _, rule := range rules {
		rule.addTo(&request)
	}
	hasReturned := false
	defer func() {
		if hasReturned {
			return
		}
		if report, err := c.report(request); err != nil {
			c.t.Logf("azimuth: there is no verdict: %v", err)
		} else {
			c.t.Log(report.Text)
		}
	}()
	work()
	hasReturned = true
	report, err := c.report(request)
	must(c.t, err)
	return report
}

func (c *Cluster) report(request verdictRequest) (Report, error) {
	var reply struct {
		Result, Text string
		Verdict      struct{ Findings, Warnings []Finding }
	}
	err := c.post("/api/observations/verdict", request, &reply)
	return Report{reply.Result, reply.Text, reply.Verdict.Findings, reply.Verdict.Warnings}, err
}
