<?xml version="1.0" encoding="utf-8"?>
<testsuites>
	<testsuite name="parent" time="0.032665" disabled="0" errors="0" tests="1" failures="0" skipped="0" timestamp="2026-12-28T23:57:59.954Z">
		<testcase name="child" time="0.024991" classname="parent" file="/project/parent.test.mjs"/>
	</testsuite>
	<!-- tests 2 -->
	<!-- suites 0 -->
	<!-- pass 1 -->
	<!-- fail 1 -->
	<!-- cancelled 0 -->
	<!-- skipped 0 -->
	<!-- todo 0 -->
	<!-- duration_ms 1710.321338 -->
</testsuites>
