<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="jest tests" tests="1" failures="0" errors="0" time="2.976">
  <testsuite name="undefined" errors="0" failures="0" skipped="0" timestamp="2026-12-29T00:04:41" time="1.717" tests="1">
    <testcase classname=" passes" name=" passes" time="0.011">
    </testcase>
    <testcase classname=" Test execution failure: could be caused by test hooks like &apos;afterAll&apos;." name=" Test execution failure: could be caused by test hooks like &apos;afterAll&apos;." time="0">
      <failure>{&quot;message&quot;:&quot;&quot;,&quot;stack&quot;:&quot;Error: teardown broke&quot;}</failure>
    </testcase>
  </testsuite>
</testsuites>