<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="azimuth drills" tests="7" failures="0" skipped="0" time="39.906">
<testsuite name="observe" timestamp="2026-12-29T17:00:42.627Z" tests="7" failures="0" skipped="0" time="39.906">
<properties><property name="seed" value="570396"/><property name="userRequests" value="1197"/><property name="userFailures" value="27"/><property name="userP99Ms" value="220"/><property name="userOutageMs" value="2830"/><property name="userRecoveryMs" value="0"/><property name="lostRequests" value="0"/></properties>
<testcase classname="observe" name="no acknowledged request is lost"/>
<testcase classname="observe" name="at most 10% of users' requests fail"/>
<testcase classname="observe" name="users' p90 latency is at most 1 s"/>
<testcase classname="observe" name="users fail for at most 5 s"/>
<testcase classname="observe" name="users recover within 5 s of the last fault"/>
<testcase classname="observe" name="no findings"/>
<testcase classname="observe" name="reads and writes are linearizable"/>
<system-out>Summary
  Users: 1197 requests, 27 failed, all during the fault.
  Lost: None of 824 acknowledged requests.
  Cause: 27 failed: instance-2 was killed, and stayed in rotation for 3.5 s, until its health checks had failed.

Users' requests
          requests  failed    p50    p99    max  outage  recovery  DynamoDB attempts  failed
  before       159       0  42 ms  0.1 s  0.1 s
  during       694      27  43 ms  0.4 s  0.8 s
  after        344       0  43 ms  0.1 s  0.2 s
  az-1         509       0  43 ms  0.2 s  0.8 s       -      0 ms                396       0
  az-2         179      27  44 ms  0.2 s  0.2 s   2.8 s     2.5 s                120       1
  az-3         509       0  42 ms  0.3 s  0.8 s       -      0 ms                392       2

</system-out>
</testsuite>
</testsuites>
