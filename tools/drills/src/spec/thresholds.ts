// The thresholds that decide a drill's verdict, each with its reason. Limits on what a report shows stay with the
// report, and the limits that a user chooses are assertions in the drill's file.

// The reach of a fault

/** The time after a fault in which partitions fail over, nodes catch up, connections return and caches fill. */
export const aftermathMs = 3_000;
/** A router or an instance that is down gets no requests, so those of this time before its fault count as affected. */
export const beforeFaultMs = 2_000;
/** The time in which an SDK or an application usually sends its next attempt. */
export const nextAttemptMs = 1_000;
/** A call that began earlier than this before the end of a drill has been waiting, and still counts. */
export const cutOffMs = 1_000;
/** A write that a router sent just before its end may take effect this much later. */
export const lateEffectMs = 1_000;
/** An outside fault is dated from the last response to a poll, and may have begun this much later. */
export const outsideNoticeMs = 500;
/** An instance that exits within this time of an outside loss of its zone's nodes was lost with them. */
export const outsideExitMsMax = 3_000;
/** The same time for an instance that is only removed from rotation, which takes several health checks. */
export const outsideRemovalMsMax = 10_000;

// Latency

/** A call or a request is slow from this multiple of a high percentile of the steady state. */
export const slowFactor = 5;
/** A lower latency never delays a recovery, however fast the steady state was. */
export const noticeableMs = 100;
/** A faster call is not the cause of a slow request. */
export const slowCallMsMin = 250;
/** A call or a request that takes this long has met a fault, a cold start or an overloaded machine. */
export const slowMs = 500;
/** Latency is raised above this multiple of the steady state's p75, which a few outliers do not move. */
export const raisedP75Factor = 3;
/** It must also exceed this multiple of the p90, because some routes are always slower than the others. */
export const raisedP90Factor = 1.5;

// Outage and recovery

export {
  doubtfulOutageChanceMax,
  outageAttemptsMin,
  outageChanceMax,
  outageMsMin,
} from "@azimuth/runs/measures/outage-thresholds.ts";
/** The rate of random errors is estimated from the calls during the series, and this many on one side of it. */
export const outageNeighbours = [4, 20];
/** A second estimate uses the failures within this multiple of the series' duration on both sides. */
export const outageMarginFactor = 2;
/** The calls in this first and last share of an outage do not show what it affected. */
export const outageEdgeShare = 0.2;
/** This long without a failed or slow call counts as recovered. */
export const quietMs = 1_000;
/** Users must also have sent this many requests without a failure, because a few may succeed by chance. */
export const quietCount = 10;
/** The shortest window that is compared with the steady state. A shorter one shows every pause of a process. */
export const windowMsMin = 1_000;
/** A window with fewer requests has no typical latency. */
export const latencyWindowCountMin = 10;
/** A window with fewer requests has no meaningful share of failures. */
export const failureWindowCountMin = 20;
/** Chance rarely raises the failures of a window by this many standard deviations. */
export const failureDeviationsMin = 3;
/** A route with fewer requests during the faults is not judged by itself. */
export const routeCountMin = 10;
/** A shorter wait on a dead connection may yet end by a timeout. */
export const awaitedMsMin = 5_000;
/** A link is recorded as idle within this time of its last data. */
export const idleNoticeMs = 1_000;
/** A consumer that is silent for this long has stopped, because a long poll of SQS lasts at most 20 s. */
export const pollPauseMsMax = 30_000;

// Traffic that stops

/** A shorter pause between calls may be a backoff, and is not silence. */
export const silenceMsMin = 1_500;
/** Silence also lasts this multiple of the longest pause before the faults. */
export const silenceFactor = 3;
/** Traffic has collapsed below this share of its rate before the faults. */
export const collapsedShare = 1 / 3;
/** A lower rate says nothing unless at least this many calls were expected. */
export const expectedCallsMin = 10;
/** A table with fewer calls before the faults has no regular traffic of its own. */
export const tableCallsMin = 6;
/** Traffic at random times rarely falls short by this many standard deviations. */
export const shortfallDeviationsMin = 3.7;

// An overloaded machine

/** Fewer calls are no evidence of overload. */
export const overloadCallsMin = 5;
/** A cluster that keeps up sheds or fails a smaller share of the calls that no fault affects. */
export const overloadPercentMin = 10;
/** The machine is slow if this percentile of the steady state reaches `slowMs`. A cold start does not move it. */
export const overloadPercentile = 75;
/** The machine is also slow if a larger share of the calls that no fault affects is slow. */
export const overloadSlowShareMax = 0.1;
/** Fewer slow calls may be those of one pause. */
export const overloadSlowCallsMin = 10;
/** CPUs that are fully busy for a larger share of a drill distort its times. A restart alone takes less. */
export const busyTimePercentMax = 50;
/** A slow machine explains a failed call or a silent process only if it covers this share of their time. */
export const starvedPercentMin = 80;
/** A process that is silent for longer has not merely waited for a CPU. */
export const starvedProcessMsMax = 10_000;
/** A load balancer that is stalled for a larger share of the time distorts the users' latency. */
export const stalledPercentMax = 20;
/** One longer stall of the load balancer can make users time out. */
export const stallMsMax = 1_500;
/** If a larger share of the requests could not be sent, the service did not get the intended load. */
export const unsentPercentMax = 1;
/** Fewer unsent requests do not change the load. */
export const unsentMin = 10;
/** A shorter delay in Azimuth explains no failed or slow request. */
export const delayedMsMin = 100;
/** Nor does a smaller share of the request's time, because a service must leave its users that much of a margin. */
export const delayedShareMin = 0.1;
/** The cluster is slow while this share of the calls in progress is. */
export const delayedCallsShareMin = 0.4;
/** This much delay within `aftermathMs` fails calls and health checks, whose effects outlast it. */
export const lingeringDelayMsMin = 1_000;
/** Delay that covers less of a drill explains only the requests of its own time. */
export const briefDelayShareMax = 0.1;
/** A start that has failed after so many seconds of fully busy CPUs may have lacked only time. */
export const starvedStartSecondsMin = 10;

// Responses and stored items

/** Fewer requests of the steady state do not show what is constant. */
export const steadyCountMin = 10;
/** If work that takes longer than this leaves too few, later scenarios get a longer steady state, up to a limit. */
export const slowWorkMs = 3_000;
export const workerSteadyMsMax = 40_000;
/** A difference that could be harmless is held against a service if faults explain this share of it. */
export const explainedShareMin = 0.8;
/** A response that the steady state may have lacked by chance needs this many explained cases. */
export const explainedCountMin = 3;
/** One run of differences in a calm time is tolerated for this many others, because a busy machine causes some. */
export const othersPerCalmRun = 10;
/** A difference that also occurs in calm times counts if it is this many times as frequent after a fault. */
export const concentrationFactorMin = 3;
/** Chance must explain that less often than this. Up to the second value, the check is undecided. */
export const concentrationChanceMax = 0.002;
export const doubtfulConcentrationChanceMax = 0.02;
/** Pages vary, so one is wrong only if it is smaller than the smallest of the steady state by this factor. */
export const pageSizeFactor = 4;
/** A path has a fixed choice of texts if it has at most this many, and each of them more than once. */
export const choicesMax = 3;
/** Work that follows a response may take this much longer than it did in the steady state. */
export const lagMarginMs = 250;
/** Such work is overdue after this multiple of its usual time. */
export const overdueLagFactor = 3;
/** A table is a queue that must become empty if this share of the steady state's requests had an item deleted. */
export const transientShareMin = 0.9;
/** A route whose reads this often coincide with a write of what they read is taken to cause those writes. */
export const writingShareMin = 0.8;
/** The clocks of the routers and the users may differ by this much. */
export const clockErrorMs = 100;
/** A value of this length does not occur by chance, so it is also found after a prefix, as in "orderUUID". */
export const distinctLengthMin = 20;

// Causes of failed requests, which decide whether overload excuses them

/** The exit of a process is seen this much after its connections have broken. */
export const exitSlackMs = 500;
/** The time before a request in which its instance's load is counted. */
export const leadMs = 1_000;
/** A longer pause separates two groups of failures with one cause. */
export const groupGapMs = 3_000;
/** An instance in a retry storm makes this multiple of its usual calls for each request. */
export const stormFactor = 2;
/** All instances together make this multiple. Otherwise work has only moved between them. */
export const totalStormFactor = 1.25;
/** Fewer calls are no retry storm. */
export const stormCallsMin = 10;
/** Fewer expected calls do not show that an instance has held any back. */
export const waitingCallsMin = 4;
/** A dependency that runs again needs this long until its clients have connected. */
export const reconnectMs = 5_000;
/** After the loss of an instance, the load balancer may take this long to send the others their first request. */
export const failoverOnsetMsMax = 3_500;
/** The time from their first failure in which the others show whether they needed the lost instance. */
export const failoverWindowMs = 2_000;
/** Fewer failures in that time are no failover. */
export const failoverFailuresMin = 5;
/** In a failover the others serve this share less than before. Instances that only lack capacity serve as much. */
export const failoverFailedShareMin = 0.25;

// Causes of problems

/** Fewer calls do not show a loop of background work. */
export const recurringCallsMin = 3;
/** A loop has ended if it is silent for this many of its usual intervals after the faults. */
export const missedIntervalsMin = 3;
/** The share of the users' timeout that the advice gives to a call. */
export const deadlineShare = 0.75;
/** A call that takes this share of the users' timeout is too long. */
export const longShareMin = 0.9;
/** More calls than this multiple of the usual number are the service's own retries. */
export const repeatFactor = 1.3;
/** The longest time from a failed call to the exit that it causes. */
export const causedExitMsMax = 1_000;
/** The longest time from a failed call to the failure of the health check that made it. */
export const failedCheckMsMax = 50;
/** This many first requests of an instance show whether it was ready. */
export const firstRequests = 3;

// The evidence that a pass needs

/** A route is still broken if this many of its last requests failed after the faults. One may fail by chance. */
export const brokenRequestsMin = 2;
/** A scenario waits for the next request of a failing route for at most this multiple of its recovery time. */
export const routeWatchFactor = 2;
/** A silence lasts at least this multiple of the users' timeout, so that half of its requests can time out. */
export const silenceTimeoutFactor = 2;
/** A request that waited for this share of a silence has shown no timeout. */
export const waitedShareMin = 0.8;
/** A run has checked nearly nothing if it has evidence for a smaller share of the routes. */
export const checkedShareMin = 0.25;

// Findings in DynamoDB calls

/** An application may take this long to ask for the next page. */
export const continueWithinMs = 2_000;
/** A write is assumed to depend on a query's result if it starts within this time after the query ends. */
export const decidedWithinMs = 5_000;
/** A write is rarely based on anything older than this many reads and writes of its item. */
export const lookBackCount = 4;
/** An eventually consistent read may lack a write that ended this long before it. */
export const staleMsMax = 2_000;
/** Fewer changes do not show that a number is a counter. */
export const counterStepsMin = 8;
/** A counter moves in one direction in this share of its changes. */
export const sameDirectionShare = 0.9;
/** A write that is computed from a read usually follows it within this time. */
export const readToWriteMsMax = 2_000;
/** A client needs no read for a number if this many of its overwrites have none, and this share of them. */
export const unreadWritesMin = 3;
export const unreadShareMin = 0.15;
/** Numbers come from the client's own sequence if they grow across this many changes of the item. */
export const sequenceStepsMin = 10;
/** The fewest consecutive attempts that count as a retry loop. An SDK gives up earlier. */
export const loopAttemptsMin = 8;
/** The longest median pause that counts as no backoff. An SDK's fourth pause averages 100 ms. */
export const loopPauseMsMax = 25;
/** The same limit for a program's own loop, which can be this slow on a busy machine but does not slow down. */
export const flatPauseMsMax = 200;
/** Pauses that have grown by this factor are a backoff. */
export const backoffFactorMin = 3;
/** An equal write after a longer time is a new operation, not a retry. */
export const repeatWithinMs = 30_000;
/** If more of the acknowledged requests are repeated than this, a repetition proves nothing. */
export const repeatedShareMax = 0.05;
/** A repeated amount counts as evidence only if the attribute was changed by at least this many different amounts. */
export const amountsMin = 5;

// The users' steady state, which is judged while the drill runs

/** If more requests fail without a fault, a fault can prove nothing. */
export const steadyFailedPercentMax = 5;
/** This many failures end the steady state early, if they are at least half of its requests. */
export const clearFailuresMin = 10;
/** Fewer slow requests do not show that a limit on latency is exceeded without a fault. */
export const steadySlowCountMin = 3;

// A start during an outage

/** A service needs what is down if this many requests fail. It can run without it if it serves this many instead. */
export const neededFailuresMin = 2;
export const independentRequestsMin = 10;
/** The longest wait for either, before an instance is replaced, and again if it does not start. */
export const needMsMax = 8_000;
/** The service must also have used the dependency in this time before the outage. */
export const lastUseMsMax = 2_000;
/** One exit may be chance. */
export const failedStartsMin = 2;
/** A process that shows nothing has met the outage after this multiple of the slowest start, or this time. */
export const silentStartFactor = 2;
export const silentStartMsMin = 4_000;

// The scenario `calls`

/** What is equal in this many samples without a fault is expected. A finding is compared with up to three more. */
export const referenceCount = 3;
/** A step responds within this multiple of its latest latencies, unless it waits for something. */
export const latencyFactor = 3;
/** A request hangs after this multiple of the users' timeout. The timed scenario `silence` judges shorter waits. */
export const hangFactor = 1.5;
/** The pauses before a user's repetitions. They add up to the ten seconds that a service has for its recovery. */
export const repetitionPausesMs = [20, 250, 750, 2_000, 3_000, 4_000] as const;
/** A write that follows its response is awaited for at least this long. */
export const lateWriteMsMax = 5_000;

/** An item with a time that is at most this far ahead may be a lock that expires. */
export const leaseMsMax = 3_660_000;
