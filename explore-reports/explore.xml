<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="azimuth explore" tests="1" failures="1" skipped="0" time="1.673">
<testsuite name="true" tests="1" failures="1" skipped="0" time="1.673">
<testcase classname="true" name="search"><failure message="`true` read and wrote no item, so there is nothing to test. The cluster received no DynamoDB request. Tests are often skipped unless a variable is set; --env sets one. If the program starts an emulator of its own, add --redirect. If the program has a port in its code, add --port PORT; if it reads a variable of its own, add --env 'NAME={endpoint}'. If a wrapper removed the environment, the program may have called AWS."/></testcase>
</testsuite>
</testsuites>
