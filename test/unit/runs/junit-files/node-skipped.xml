<?xml version="1.0" encoding="utf-8"?>
<testsuites>
	<testcase name="skips" time="0.003639" classname="test" file="/project/skipped.test.mjs">
		<skipped type="skipped" message="no master"/>
	</testcase>
	<testcase name="group" time="0.000706" classname="test" file="/project/skipped.test.mjs">
		<skipped type="skipped" message="true"/>
	</testcase>
	<!-- tests 1 -->
	<!-- suites 1 -->
	<!-- pass 0 -->
	<!-- fail 0 -->
	<!-- cancelled 0 -->
	<!-- skipped 1 -->
	<!-- todo 0 -->
	<!-- duration_ms 748.196185 -->
</testsuites>
