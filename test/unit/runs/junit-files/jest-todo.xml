<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="jest tests" tests="0" failures="0" errors="0" time="3.648">
  <testsuite name="undefined" errors="0" failures="0" skipped="0" timestamp="2026-12-29T00:04:32" time="1.786" tests="0">
    <testcase classname=" todo" name=" todo" time="0">
    </testcase>
  </testsuite>
</testsuites>