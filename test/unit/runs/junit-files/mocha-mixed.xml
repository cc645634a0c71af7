<testsuite name="Mocha Tests" tests="5" failures="0" errors="2" skipped="1" timestamp="Tue, 29 Dec 2026 00:01:20 GMT" time="0.005">
<testcase classname="group" name="passes" file="/project/mixed.js" time="0"/>
<testcase classname="group" name="fails" file="/project/mixed.js" time="0.001"><failure>got TASK_LOST &#x26; &#x3C;more&#x3E;
Error: got TASK_LOST &#x26; &#x3C;more&#x3E;
</failure></testcase>
<testcase classname="group" name="skips" file="/project/mixed.js" time="0"><skipped/></testcase>
<testcase classname="group" name="todo" file="/project/mixed.js" time="0"><skipped/></testcase>
<testcase classname="group" name="reruns" file="/project/mixed.js" time="0"/>
<testcase classname="hooked" name="&#x22;before all&#x22; hook for &#x22;never runs&#x22;" file="/project/mixed.js" time="0"><failure>setup broke
Error: setup broke
</failure></testcase>
</testsuite>
