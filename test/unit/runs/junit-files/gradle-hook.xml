<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="sample.HookTest" tests="1" skipped="0" failures="1" errors="0" timestamp="2026-12-28T23:59:53.639Z" time="0.336">
  <properties/>
  <testcase name="initializationError" classname="sample.HookTest" time="0.038">
    <failure message="java.lang.IllegalStateException: setup broke" type="java.lang.IllegalStateException">java.lang.IllegalStateException: setup broke
</failure>
  </testcase>
  <system-out><![CDATA[]]></system-out>
  <system-err><![CDATA[]]></system-err>
</testsuite>
