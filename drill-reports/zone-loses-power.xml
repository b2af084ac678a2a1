<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="azimuth drills" tests="7" failures="0" skipped="0" time="29.265">
<testsuite name="zone-loses-power" timestamp="2026-12-29T16:48:00.379Z" tests="7" failures="0" skipped="0" time="29.265">
<properties><property name="seed" value="375283"/><property name="userRequests" value="878"/><property name="userFailures" value="23"/><property name="userP99Ms" value="141"/><property name="userOutageMs" value="2433"/><property name="userRecoveryMs" value="0"/><property name="lostRequests" value="0"/></properties>
<testcase classname="zone-loses-power" name="at most 10% of users' requests fail"/>
<testcase classname="zone-loses-power" name="users' p90 latency is at most 1 s"/>
<testcase classname="zone-loses-power" name="users fail for at most 5 s"/>
<testcase classname="zone-loses-power" name="users recover within 5 s of the last fault"/>
<testcase classname="zone-loses-power" name="no acknowledged request is lost"/>
<testcase classname="zone-loses-power" name="no findings"/>
<testcase classname="zone-loses-power" name="reads and writes are linearizable"/>
<system-out>Summary
  Users: 878 requests, 23 failed, all during the fault.
  Lost: None of 610 acknowledged requests.
  Cause: 23 failed: instance-2 was killed, and stayed in rotation for 2.9 s, until its health checks had failed.

Users' requests
          requests  failed    p50    p99    max  outage  recovery  DynamoDB attempts  failed
  before       149       0  39 ms  0.3 s  0.3 s
  during       417      23  37 ms  0.1 s  0.1 s
  after        312       0  37 ms  71 ms  77 ms
  az-1         358       0  38 ms  0.1 s  0.3 s       -      0 ms                287       1
  az-2         163      23  37 ms  0.1 s  0.3 s   2.4 s     2.1 s                103       5
  az-3         357       0  37 ms  0.2 s  0.3 s       -      0 ms                283       1

</system-out>
</testsuite>
</testsuites>
