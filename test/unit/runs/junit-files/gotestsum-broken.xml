<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="0" failures="1" errors="1" time="0.000168">
	<testsuite tests="0" failures="0" time="0.000000" name="" timestamp="0001-01-01T00:00:00Z">
	</testsuite>
	<testsuite tests="0" failures="0" time="0.000000" name="sample/broken" timestamp="2026-12-29T00:01:47Z">
		<testcase classname="" name="TestMain" time="0.000000">
			<failure message="Failed" type="">FAIL&#x9;sample/broken [build failed]&#xA;</failure>
		</testcase>
	</testsuite>
</testsuites>