<?xml version="1.0" encoding="UTF-8" ?>
<testsuites name="vitest tests" tests="2" failures="0" errors="1" time="0.076697962">
    <testsuite name="unhandled.test.js" timestamp="2026-12-29T00:01:40.377Z" tests="1" failures="0" errors="0" skipped="0" time="0.076697962">
        <testcase classname="unhandled.test.js" name="passes" time="0.074022611">
        </testcase>
    </testsuite>
    <testsuite name="vitest unhandled errors" timestamp="2026-12-29T00:01:40.399Z" tests="1" failures="0" errors="1" skipped="0" time="0">
        <testcase classname="vitest unhandled errors" name="Unhandled Rejection: stray" time="0">
            <error message="stray" type="Error">
Error: stray
 ❯ unhandled.test.js:1:45

This error originated in &quot;unhandled.test.js&quot; test file. It doesn&apos;t mean the error was thrown inside the file itself, but while it was running.
The last test to run before this error was &quot;passes&quot;. This means either:
- the error was thrown while Vitest was running this test, or
- the error was thrown after the test completed, and this was the most recent test at that point.
            </error>
        </testcase>
    </testsuite>
</testsuites>
