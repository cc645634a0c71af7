<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="sample.RerunTest" tests="11" skipped="0" failures="9" errors="0" timestamp="2026-12-29T00:00:11.855Z" time="12.933">
  <properties/>
  <testcase name="alwaysError()" classname="sample.RerunTest" time="0.342">
    <failure message="java.lang.IllegalStateException: every try" type="java.lang.IllegalStateException">java.lang.IllegalStateException: every try
</failure>
  </testcase>
  <testcase name="always()" classname="sample.RerunTest" time="0.047">
    <failure message="java.lang.AssertionError: first of all" type="java.lang.AssertionError">java.lang.AssertionError: first of all
</failure>
  </testcase>
  <testcase name="rerunsError()" classname="sample.RerunTest" time="0.095">
    <failure message="java.lang.IllegalStateException: first error" type="java.lang.IllegalStateException">java.lang.IllegalStateException: first error
</failure>
  </testcase>
  <testcase name="reruns()" classname="sample.RerunTest" time="0.03">
    <failure message="java.lang.AssertionError: first try" type="java.lang.AssertionError">java.lang.AssertionError: first try
</failure>
  </testcase>
  <testcase name="alwaysError()" classname="sample.RerunTest" time="0.156">
    <failure message="java.lang.IllegalStateException: every try" type="java.lang.IllegalStateException">java.lang.IllegalStateException: every try
</failure>
  </testcase>
  <testcase name="always()" classname="sample.RerunTest" time="0.003">
    <failure message="java.lang.AssertionError: later try" type="java.lang.AssertionError">java.lang.AssertionError: later try
</failure>
  </testcase>
  <testcase name="rerunsError()" classname="sample.RerunTest" time="0.019"/>
  <testcase name="reruns()" classname="sample.RerunTest" time="0.023">
    <failure message="java.lang.AssertionError: second try" type="java.lang.AssertionError">java.lang.AssertionError: second try
</failure>
  </testcase>
  <testcase name="alwaysError()" classname="sample.RerunTest" time="0.191">
    <failure message="java.lang.IllegalStateException: every try" type="java.lang.IllegalStateException">java.lang.IllegalStateException: every try
</failure>
  </testcase>
  <testcase name="always()" classname="sample.RerunTest" time="0.019">
    <failure message="java.lang.AssertionError: later try" type="java.lang.AssertionError">java.lang.AssertionError: later try
</failure>
  </testcase>
  <testcase name="reruns()" classname="sample.RerunTest" time="0.001"/>
  <system-out><![CDATA[noise
]]></system-out>
  <system-err><![CDATA[]]></system-err>
</testsuite>
