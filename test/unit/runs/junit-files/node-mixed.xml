<?xml version="1.0" encoding="utf-8"?>
<testsuites>
	<testcase name="passes" time="0.003125" classname="test" file="/project/mixed.test.mjs"/>
	<testcase name="fails" time="0.010501" classname="test" file="/project/mixed.test.mjs" failure="got [31mTASK_LOST[0m &amp; &lt;more>">
		<failure type="testCodeFailure" message="got [31mTASK_LOST[0m &amp; &lt;more>">
[Error [ERR_TEST_FAILURE]: got [31mTASK_LOST[0m &amp; &lt;more>] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: Error: got [31mTASK_LOST[0m &amp; &lt;more>
}
		</failure>
	</testcase>
	<testcase name="skips" time="0.000520" classname="test" file="/project/mixed.test.mjs">
		<skipped type="skipped" message="no master"/>
	</testcase>
	<testcase name="todo fails" time="0.000441" classname="test" file="/project/mixed.test.mjs" failure="not written">
		<skipped type="todo" message="true"/>
		<failure type="testCodeFailure" message="not written">
[Error [ERR_TEST_FAILURE]: not written] {
  code: 'ERR_TEST_FAILURE',
  failureType: 'testCodeFailure',
  cause: Error: not written
}
		</failure>
	</testcase>
	<testcase name="todo passes" time="0.000680" classname="test" file="/project/mixed.test.mjs">
		<skipped type="todo" message="true"/>
	</testcase>
	<testsuite name="group" time="0.016949" disabled="0" errors="0" tests="1" failures="0" skipped="0" timestamp="2026-12-28T23:57:56.204Z">
		<testcase name="inner" time="0.000617" classname="group" file="/project/mixed.test.mjs"/>
	</testsuite>
	<!-- tests 6 -->
	<!-- suites 1 -->
	<!-- pass 2 -->
	<!-- fail 1 -->
	<!-- cancelled 0 -->
	<!-- skipped 1 -->
	<!-- todo 2 -->
	<!-- duration_ms 1305.756169 -->
</testsuites>
