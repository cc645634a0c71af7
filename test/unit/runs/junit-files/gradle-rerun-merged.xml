<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="sample.RerunTest" tests="11" skipped="0" failures="9" errors="0" timestamp="2026-12-29T00:00:34.109Z" time="8.395">
  <properties/>
  <testcase name="alwaysError()" classname="sample.RerunTest" time="0.211">
    <failure message="java.lang.IllegalStateException: every try" type="java.lang.IllegalStateException">java.lang.IllegalStateException: every try
</failure>
    <rerunFailure message="java.lang.IllegalStateException: every try" type="java.lang.IllegalStateException">
      <stackTrace>java.lang.IllegalStateException: every try
</stackTrace>
    </rerunFailure>
    <rerunFailure message="java.lang.IllegalStateException: every try" type="java.lang.IllegalStateException">
      <stackTrace>java.lang.IllegalStateException: every try
</stackTrace>
    </rerunFailure>
  </testcase>
  <testcase name="always()" classname="sample.RerunTest" time="0.042">
    <failure message="java.lang.AssertionError: first of all" type="java.lang.AssertionError">java.lang.AssertionError: first of all
</failure>
    <rerunFailure message="java.lang.AssertionError: later try" type="java.lang.AssertionError">
      <stackTrace>java.lang.AssertionError: later try
</stackTrace>
    </rerunFailure>
    <rerunFailure message="java.lang.AssertionError: later try" type="java.lang.AssertionError">
      <stackTrace>java.lang.AssertionError: later try
</stackTrace>
    </rerunFailure>
  </testcase>
  <testcase name="rerunsError()" classname="sample.RerunTest" time="0.023">
    <flakyFailure message="java.lang.IllegalStateException: first error" type="java.lang.IllegalStateException">
      <stackTrace>java.lang.IllegalStateException: first error
</stackTrace>
    </flakyFailure>
  </testcase>
  <testcase name="reruns()" classname="sample.RerunTest" time="0.001">
    <flakyFailure message="java.lang.AssertionError: first try" type="java.lang.AssertionError">
      <stackTrace>java.lang.AssertionError: first try
</stackTrace>
    </flakyFailure>
    <flakyFailure message="java.lang.AssertionError: second try" type="java.lang.AssertionError">
      <stackTrace>java.lang.AssertionError: second try
</stackTrace>
    </flakyFailure>
  </testcase>
  <system-out><![CDATA[noise
]]></system-out>
  <system-err><![CDATA[]]></system-err>
</testsuite>
