<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="1" failures="0" errors="0" time="0.009443">
	<testsuite tests="1" failures="0" skipped="1" time="0.009000" name="sample/skipped" timestamp="2026-12-29T00:01:46Z">
		<testcase classname="sample/skipped" name="TestSkips" time="0.000000">
			<skipped message="=== RUN   TestSkips&#xA;    a_test.go:3: no master&#xA;--- SKIP: TestSkips (0.00s)&#xA;"></skipped>
		</testcase>
	</testsuite>
</testsuites>