package tests

import (
	"testing"
	"time"

	"azimuth-db/azimuthtest"
)

func TestErrorsAffectTheSelectedRequestsUntilTheyAreHealed(t *testing.T) {
	cluster, db := start(t)
	fault := cluster.Throttle(azimuthtest.Requests{Operation: "UpdateItem", Key: "home"})
	contains(t, addVisit(db, withoutRetries), "ProvisionedThroughputExceededException")
	equal(t, visits(t, db), "0")
	fault.Heal()
	fault.Heal()
	cluster.FailRequests(azimuthtest.Requests{KeyPrefix: "ho"})
	contains(t, addVisit(db, withoutRetries), "InternalServerError")
	cluster.Heal()
	equal(t, addVisit(db), nil)
}

func TestAResponseIsDelayed(t *testing.T) {
	cluster, db := start(t)
	cluster.DelayResponses(azimuthtest.Requests{Times: 1}, 300*time.Millisecond)
	began := time.Now()
	equal(t, addVisit(db), nil)
	equal(t, time.Since(began) > 250*time.Millisecond, true)
}

func TestAFaultNamesItsProcesses(t *testing.T) {
	cluster, _ := start(t)
	for _, inject := range []func(string) *azimuthtest.Fault{cluster.Cut, cluster.Pause} {
		fault := inject("node-2")
		contains(t, fault.Processes, "node-2")
		fault.Heal()
	}
}

func TestAnInvalidFaultFailsWithTheClustersMessage(t *testing.T) {
	contains(t, failureOf(t, func(t testing.TB) {
		cluster, _ := start(t)
		cluster.Kill("az-9")
	}), "az-9")
}

func TestTheVerdictFindsAWriteThatIsAppliedTwice(t *testing.T) {
	cluster, db := start(t)
	work := func() {
		cluster.LoseResponse(azimuthtest.Requests{Operation: "UpdateItem"})
		equal(t, addVisit(db), nil)
	}
	report := cluster.Observe(work)
	equal(t, report.Result, "failed")
	equal(t, report.Findings[0].Type+" on "+report.Findings[0].Table, "applied twice on Pages")
	contains(t, failureOf(t, func(t testing.TB) { cluster.Isolate(t).Verdict(work) }), report.Findings[0].Type)
	cluster.Verdict(work, azimuthtest.Ignore{Type: "applied twice"})
	cluster.Verdict(work, azimuthtest.Expect{"findings": 1})
}

func TestAVerdictWithoutTrafficFails(t *testing.T) {
	contains(t, failureOf(t, func(t testing.TB) {
		cluster, _ := start(t)
		cluster.Verdict(func() {})
	}), "inconclusive")
}
