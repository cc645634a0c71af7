<testsuite name="Mocha Tests" tests="1" failures="0" errors="0" skipped="1" timestamp="Tue, 29 Dec 2026 00:01:21 GMT" time="0.004">
<testcase classname="" name="skips" file="/project/skipped.js" time="0"><skipped/></testcase>
</testsuite>
