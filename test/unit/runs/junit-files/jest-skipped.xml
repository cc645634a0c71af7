<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="jest tests" tests="1" failures="0" errors="0" time="3.988">
  <testsuite name="undefined" errors="0" failures="0" skipped="1" timestamp="2026-12-29T00:04:25" time="2.759" tests="1">
    <testcase classname=" skips" name=" skips" time="0">
      <skipped/>
    </testcase>
  </testsuite>
</testsuites>