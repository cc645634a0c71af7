<?xml version="1.0" encoding="UTF-8" ?>
<testsuites name="vitest tests" tests="1" failures="1" errors="0" time="0">
    <testsuite name="load.test.js" timestamp="2026-12-29T00:01:35.406Z" tests="1" failures="1" errors="0" skipped="0" time="0">
        <testcase classname="load.test.js" name="load.test.js" time="0">
            <failure message="cannot load" type="Error">
Error: cannot load
 ❯ load.test.js:1:7
            </failure>
        </testcase>
    </testsuite>
</testsuites>
