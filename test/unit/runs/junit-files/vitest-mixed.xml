<?xml version="1.0" encoding="UTF-8" ?>
<testsuites name="vitest tests" tests="5" failures="1" errors="0" time="0.034252834">
    <testsuite name="mixed.test.js" timestamp="2026-12-29T00:01:31.572Z" tests="5" failures="1" errors="0" skipped="2" time="0.034252834">
        <testcase classname="mixed.test.js" name="passes" time="0.006524005">
        </testcase>
        <testcase classname="mixed.test.js" name="fails" time="0.014010885">
            <failure message="got TASK_LOST &amp; &lt;more&gt;" type="Error">
Error: got TASK_LOST &amp; &lt;more&gt;
 ❯ mixed.test.js:2:29
            </failure>
        </testcase>
        <testcase classname="mixed.test.js" name="skips" time="0">
            <skipped/>
        </testcase>
        <testcase classname="mixed.test.js" name="todo" time="0">
            <skipped/>
        </testcase>
        <testcase classname="mixed.test.js" name="expected" time="0.006246181">
        </testcase>
    </testsuite>
</testsuites>
