<?xml version="1.0" encoding="UTF-8"?>
<testsuite version="3.0.2" name="sample.SkippedTest" time="0.032" tests="1" errors="0" skipped="1" failures="0">
  <testcase name="skips" classname="sample.SkippedTest" time="0.0">
    <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: no master
]]></skipped>
  </testcase>
</testsuite>