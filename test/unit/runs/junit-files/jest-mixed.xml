<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="jest tests" tests="4" failures="1" errors="0" time="3.398">
  <testsuite name="undefined" errors="0" failures="1" skipped="1" timestamp="2026-12-29T00:04:14" time="2.057" tests="4">
    <testcase classname=" passes" name=" passes" time="0.014">
    </testcase>
    <testcase classname=" fails" name=" fails" time="0.006">
      <failure>Error: got TASK_LOST &amp; &lt;more&gt;
</failure>
    </testcase>
    <testcase classname=" skips" name=" skips" time="0">
      <skipped/>
    </testcase>
    <testcase classname=" todo" name=" todo" time="0">
    </testcase>
    <testcase classname=" expected" name=" expected" time="0.005">
    </testcase>
  </testsuite>
</testsuites>