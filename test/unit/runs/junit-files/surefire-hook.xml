<?xml version="1.0" encoding="UTF-8"?>
<testsuite version="3.0.2" name="sample.HookTest" time="0.003" tests="1" errors="1" skipped="0" failures="0">
  <testcase name="" classname="sample.HookTest" time="0.003">
    <error message="setup broke" type="java.lang.IllegalStateException"><![CDATA[java.lang.IllegalStateException: setup broke
]]></error>
  </testcase>
</testsuite>