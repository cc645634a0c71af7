<?xml version="1.0" encoding="UTF-8"?>
<testsuite version="3.0.2" name="sample.MixedTest" time="0.553" tests="4" errors="1" skipped="1" failures="1">
  <testcase name="errors" classname="sample.MixedTest" time="0.236">
    <error message="broke" type="java.lang.IllegalStateException"><![CDATA[java.lang.IllegalStateException: broke
]]></error>
  </testcase>
  <testcase name="passes" classname="sample.MixedTest" time="0.008"/>
  <testcase name="fails" classname="sample.MixedTest" time="0.023">
    <failure message="got &amp;#27;[31mTASK_LOST&amp;#27;[0m &amp;#7;&amp; &lt;more&gt;" type="java.lang.AssertionError"><![CDATA[java.lang.AssertionError: got &amp#27;[31mTASK_LOST&amp#27;[0m &amp#7;& <more>
]]></failure>
  </testcase>
  <testcase name="skips" classname="sample.MixedTest" time="0.0">
    <skipped message="no master"/>
  </testcase>
</testsuite>