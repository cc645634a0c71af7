<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="3" failures="1" errors="0" time="0.012550">
	<testsuite tests="3" failures="1" skipped="1" time="0.013000" name="sample/mixed" timestamp="2026-12-29T00:01:45Z">
		<testcase classname="sample/mixed" name="TestFails" time="0.000000">
			<failure message="Failed" type="">=== RUN   TestFails&#xA;    a_test.go:4: got �[31mTASK_LOST�[0m �&amp; &lt;more&gt;&#xA;--- FAIL: TestFails (0.00s)&#xA;</failure>
		</testcase>
		<testcase classname="sample/mixed" name="TestSkips" time="0.000000">
			<skipped message="=== RUN   TestSkips&#xA;    a_test.go:5: no master&#xA;--- SKIP: TestSkips (0.00s)&#xA;"></skipped>
		</testcase>
		<testcase classname="sample/mixed" name="TestPasses" time="0.000000"></testcase>
	</testsuite>
</testsuites>