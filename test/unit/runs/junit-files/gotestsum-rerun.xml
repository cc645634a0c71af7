<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="7" failures="4" errors="0" time="2.818326">
	<testsuite tests="7" failures="4" time="0.021000" name="sample/rerun" timestamp="2026-12-29T00:01:49Z">
		<testcase classname="sample/rerun" name="TestReruns" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestReruns&#xA;    a_test.go:4: first try&#xA;--- FAIL: TestReruns (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="sample/rerun" name="TestAlways" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestAlways&#xA;    a_test.go:5: every try&#xA;--- FAIL: TestAlways (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="sample/rerun" name="TestAlways" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestAlways&#xA;    a_test.go:5: every try&#xA;--- FAIL: TestAlways (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="sample/rerun" name="TestAlways" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestAlways&#xA;    a_test.go:5: every try&#xA;--- FAIL: TestAlways (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="sample/rerun" name="TestPasses" time="0.000000"></testcase>
		<testcase classname="sample/rerun" name="TestFailsLater" time="0.000000"></testcase>
		<testcase classname="sample/rerun" name="TestReruns" time="0.000000"></testcase>
	</testsuite>
</testsuites>