<testsuite name="Mocha Tests" tests="5" failures="0" errors="2" skipped="1" timestamp="Tue, 29 Dec 2026 00:05:03 GMT" time="0.015">
<testcase classname="group" name="passes" file="/project/mixed.js" time="0"/>
<testcase classname="group" name="fails" file="/project/mixed.js" time="0"><failure>got &#x1B;[31mTASK_LOST&#x1B;[0m &#x7;&#x26; &#x3C;more&#x3E;
Error: got &#x1B;[31mTASK_LOST&#x1B;[0m &#x7;&#x26; &#x3C;more&#x3E;
</failure></testcase>
<testcase classname="group" name="skips" file="/project/mixed.js" time="0"><skipped/></testcase>
<testcase classname="group" name="todo" file="/project/mixed.js" time="0"><skipped/></testcase>
<testcase classname="group" name="reruns" file="/project/mixed.js" time="0"/>
<testcase classname="hooked" name="&#x22;before all&#x22; hook for &#x22;never runs&#x22;" file="/project/mixed.js" time="0"><failure>setup broke
Error: setup broke
</failure></testcase>
</testsuite>
