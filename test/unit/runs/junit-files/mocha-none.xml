<testsuite name="Mocha Tests" tests="0" failures="0" errors="0" skipped="0" timestamp="Tue, 29 Dec 2026 00:01:21 GMT" time="0">
</testsuite>
