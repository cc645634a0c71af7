<?xml version="1.0" encoding="UTF-8"?>
<testsuite version="3.0.2" name="sample.RerunTest" time="0.188" tests="3" errors="1" skipped="0" failures="1">
  <testcase name="alwaysError" classname="sample.RerunTest" time="0.278">
    <error message="every try" type="java.lang.IllegalStateException"><![CDATA[java.lang.IllegalStateException: every try
]]></error>
    <rerunError message="every try" type="java.lang.IllegalStateException">
      <stackTrace><![CDATA[java.lang.IllegalStateException: every try
]]></stackTrace>
    </rerunError>
    <rerunError message="every try" type="java.lang.IllegalStateException">
      <stackTrace><![CDATA[java.lang.IllegalStateException: every try
]]></stackTrace>
    </rerunError>
  </testcase>
  <testcase name="always" classname="sample.RerunTest" time="0.059">
    <failure message="first of all" type="java.lang.AssertionError"><![CDATA[java.lang.AssertionError: first of all
]]></failure>
    <rerunFailure message="later try" type="java.lang.AssertionError">
      <stackTrace><![CDATA[java.lang.AssertionError: later try
]]></stackTrace>
    </rerunFailure>
    <rerunFailure message="later try" type="java.lang.AssertionError">
      <stackTrace><![CDATA[java.lang.AssertionError: later try
]]></stackTrace>
    </rerunFailure>
  </testcase>
  <testcase name="rerunsError" classname="sample.RerunTest" time="0.006">
    <flakyError message="first error" type="java.lang.IllegalStateException">
      <stackTrace><![CDATA[java.lang.IllegalStateException: first error
]]></stackTrace>
      <system-out><![CDATA[noise
]]></system-out>
    </flakyError>
  </testcase>
  <testcase name="reruns" classname="sample.RerunTest" time="0.054">
    <flakyFailure message="first try" type="java.lang.AssertionError">
      <stackTrace><![CDATA[java.lang.AssertionError: first try
]]></stackTrace>
    </flakyFailure>
    <flakyFailure message="second try" type="java.lang.AssertionError">
      <stackTrace><![CDATA[java.lang.AssertionError: second try
]]></stackTrace>
    </flakyFailure>
  </testcase>
</testsuite>