<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="sample.NoneTest" tests="1" skipped="1" failures="0" errors="0" timestamp="2026-12-28T23:59:54.409Z" time="0.059">
  <properties/>
  <testcase name="never()" classname="sample.NoneTest" time="0.0">
    <skipped/>
  </testcase>
  <system-out><![CDATA[]]></system-out>
  <system-err><![CDATA[]]></system-err>
</testsuite>
