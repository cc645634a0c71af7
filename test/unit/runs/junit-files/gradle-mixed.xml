<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="sample.MixedTest" tests="4" skipped="1" failures="2" errors="0" timestamp="2026-12-28T23:59:53.998Z" time="0.374">
  <properties/>
  <testcase name="errors()" classname="sample.MixedTest" time="0.179">
    <failure message="java.lang.IllegalStateException: broke" type="java.lang.IllegalStateException">java.lang.IllegalStateException: broke
</failure>
  </testcase>
  <testcase name="passes()" classname="sample.MixedTest" time="0.009"/>
  <testcase name="fails()" classname="sample.MixedTest" time="0.062">
    <failure message="java.lang.AssertionError: got ?[31mTASK_LOST?[0m ?&amp; &lt;more&gt;" type="java.lang.AssertionError">java.lang.AssertionError: got ?[31mTASK_LOST?[0m ?&amp; &lt;more&gt;
</failure>
  </testcase>
  <testcase name="skips()" classname="sample.MixedTest" time="0.0">
    <skipped/>
  </testcase>
  <system-out><![CDATA[]]></system-out>
  <system-err><![CDATA[]]></system-err>
</testsuite>
