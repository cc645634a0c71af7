<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="0" failures="0" errors="0" time="0.000618">
	<testsuite tests="0" failures="0" time="0.000000" name="sample/none" timestamp="2026-12-29T00:01:46Z">
	</testsuite>
</testsuites>