<?xml version="1.0" encoding="utf-8"?><testsuites name="pytest tests"><testsuite name="pytest" errors="3" failures="2" skipped="3" tests="9" time="0.188" timestamp="2026-12-29T00:01:22.716742+00:00"><testcase classname="test_mixed" name="test_passes" time="0.001" /><testcase classname="test_mixed" name="test_fails" time="0.001"><failure message="AssertionError: got #x1B[31mTASK_LOST#x1B[0m #x07&amp; &lt;more&gt;">test_mixed.py:3: in test_fails
    def test_fails(): raise AssertionError("got \x1b[31mTASK_LOST\x1b[0m \x07&amp; &lt;more&gt;")
                      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
E   AssertionError: got #x1B[31mTASK_LOST#x1B[0m #x07&amp; &lt;more&gt;</failure></testcase><testcase classname="test_mixed" name="test_errors" time="0.001"><error message="failed on setup with &quot;RuntimeError: setup broke&quot;">test_mixed.py:5: in broken
    def broken(): raise RuntimeError("setup broke")
                  ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
E   RuntimeError: setup broke</error></testcase><testcase classname="test_mixed" name="test_skips" time="0.001"><skipped type="pytest.skip" message="no master">/project/test_mixed.py:7: no master</skipped></testcase><testcase classname="test_mixed" name="test_xfail" time="0.001"><skipped type="pytest.xfail" message="known" /></testcase><testcase classname="test_mixed" name="test_xpass" time="0.001" /><testcase classname="test_mixed" name="test_both" time="0.001"><failure message="AssertionError: body broke">test_mixed.py:16: in test_both
    def test_both(dirty): raise AssertionError("body broke")
                          ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
E   AssertionError: body broke</failure></testcase><testcase classname="test_mixed" name="test_both" time="0.000"><error message="failed on teardown with &quot;RuntimeError: teardown broke&quot;">test_mixed.py:15: in dirty
    raise RuntimeError("teardown broke")
E   RuntimeError: teardown broke</error></testcase><testcase classname="test_mixed" name="test_skip_dirty" time="0.001"><skipped type="pytest.skip" message="no master">/project/test_mixed.py:17: no master</skipped><error message="failed on teardown with &quot;RuntimeError: teardown broke&quot;">test_mixed.py:15: in dirty
    raise RuntimeError("teardown broke")
E   RuntimeError: teardown broke</error></testcase></testsuite></testsuites>