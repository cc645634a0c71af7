<?xml version="1.0" encoding="utf-8"?>
<testsuites>
	<testcase name="skips then fails" time="0.021983" classname="test" file="/project/skipfail.test.mjs" failure="late">
		<skipped type="skipped" message="no master"/>
		<failure type="testCodeFailure" message="late">
[Error [ERR_TEST_FAILURE]: late] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: Error: late
}
		</failure>
	</testcase>
	<testsuite name="todo parent" time="0.010705" disabled="0" errors="0" tests="1" failures="1" skipped="1" timestamp="2026-12-28T23:58:03.208Z">
		<testcase name="child" time="0.000603" classname="todo parent" file="/project/skipfail.test.mjs" failure="child broke">
			<skipped type="todo" message="true"/>
			<failure type="testCodeFailure" message="child broke">
Error [ERR_TEST_FAILURE]: child broke
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: Error: child broke
}
			</failure>
		</testcase>
	</testsuite>
	<testcase name="expected" time="0.000469" classname="test" file="/project/skipfail.test.mjs"/>
	<!-- tests 4 -->
	<!-- suites 0 -->
	<!-- pass 1 -->
	<!-- fail 0 -->
	<!-- cancelled 0 -->
	<!-- skipped 1 -->
	<!-- todo 2 -->
	<!-- duration_ms 1078.730426 -->
</testsuites>
