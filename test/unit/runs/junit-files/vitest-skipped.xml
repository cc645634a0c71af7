<?xml version="1.0" encoding="UTF-8" ?>
<testsuites name="vitest tests" tests="1" failures="0" errors="0" time="0">
    <testsuite name="skipped.test.js" timestamp="2026-12-29T00:01:34.202Z" tests="1" failures="0" errors="0" skipped="1" time="0">
        <testcase classname="skipped.test.js" name="skips" time="0">
            <skipped/>
        </testcase>
    </testsuite>
</testsuites>
