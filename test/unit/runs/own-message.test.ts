import assert from "node:assert/strict";
import { ownMessage } from "../../../automation/runs/test/own-message";

const messageOf = (text: string): string => ownMessage(text.split("\n"));

const node = `node:assert:152
  throw new AssertionError(obj);
  ^

AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:

1 !== 2

    at Object.<anonymous> (/t/a.js:1:19)
    at node:internal/main/run_main_module:33:47 {
  generatedMessage: true,
  actual: 1,
}

Node.js v24.21.0
npm error Lifecycle script \`test\` failed with error:`;

const python = `Traceback (most recent call last):
  File "/t/c.py", line 4, in <module>
    raise ValueError("boom")
ValueError: boom`;

const unittest = `${python}

${"-".repeat(70)}
Ran 1 test in 0.773s

FAILED (failures=1)`;

const go = `panic: assignment to entry in nil map

goroutine 1 [running]:
main.main()
	/t/x.go:2 +0x28
exit status 2`;

const java = `Exception in thread "main" java.lang.IllegalStateException: no offers
	at Main.main(Main.java:3)
Caused by: java.io.IOException: refused
	at Main.connect(Main.java:9)
	... 1 more`;

const rust = `
running 2 tests
test still_fine ... ok
test hello ... FAILED

failures:

---- hello stdout ----

thread 'hello' (4242) panicked at tests/hello.rs:12:5:
assertion \`left == right\` failed: the task
  left: "TASK_FAILED"
 right: "TASK_FINISHED"
stack backtrace:
   0: __rustc::rust_begin_unwind
             at /rustc/1159e78c/library/std/src/panicking.rs:697:5
   1: hello::hello
             at ./tests/hello.rs:12:5
   2: <fn() -> core::result::Result<(), String> as core::ops::function::FnOnce<()>>::call_once
note: Some details are omitted, run with \`RUST_BACKTRACE=full\` for a verbose backtrace.


failures:
    hello

test result: FAILED. 1 passed; 1 failed; 0 ignored; 0 measured; 0 filtered out; finished in 3.02s

error: test failed, to rerun pass \`--test hello\``;

const mavenFooter = `[INFO] ------------------------------------------------------------------------
[INFO] BUILD FAILURE
[INFO] ------------------------------------------------------------------------
[INFO] Total time:  4.512 s
[ERROR] Failed to execute goal org.apache.maven.plugins:maven-surefire-plugin:3.2.5:test (default-test) on project shell: There are test failures.
[ERROR]
[ERROR] Please refer to /home/ann/shell/target/surefire-reports for the individual test results.
[ERROR] -> [Help 1]
[ERROR]
[ERROR] To see the full stack trace of the errors, re-run Maven with the -e switch.
[ERROR] Re-run Maven using the -X switch to enable full debug logging.
[ERROR]
[ERROR] For more information about the errors and possible solutions, please read the following articles:
[ERROR] [Help 1] http://cwiki.apache.org/confluence/display/MAVEN/MojoFailureException`;

const maven = `[INFO] Running ShellSchedulerTest
[ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 1.8 s <<< FAILURE! -- in ShellSchedulerTest
[INFO]
[INFO] Results:
[INFO]
[ERROR] Failures:
[ERROR]   ShellSchedulerTest.runsAShellCommand:14 expected: <TASK_FINISHED> but was: <TASK_FAILED>
[INFO]
[ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0
[INFO]
${mavenFooter}`;

const mavenCompiler = `[ERROR] COMPILATION ERROR :
[INFO] -------------------------------------------------------------
[ERROR] /home/ann/shell/src/main/java/ShellScheduler.java:[67,20] cannot find symbol
  symbol:   variable offer
  location: class ShellScheduler
[INFO] 1 error
${mavenFooter}`;

const gradle = `> Task :test FAILED

ShellSchedulerTest > runsAShellCommand() FAILED
    org.opentest4j.AssertionFailedError: expected: <TASK_FINISHED> but was: <TASK_FAILED>
        at ShellSchedulerTest.java:14

1 test completed, 1 failed

FAILURE: Build failed with an exception.

* Try:
> Run with --scan to get full insights.

BUILD FAILED in 3s`;

const pytest = (
  ...tests: readonly (readonly [name: string, body: string])[]
): string => `F                                        [100%]
=================================== FAILURES ===================================
${tests.map(([name, body]) => `______________________________ ${name} ______________________________\n\n${body}\n\ntests/test_hello.py:12: in run`).join("\n")}
=========================== short test summary info ============================
FAILED tests/test_hello.py::test_hello - requests.exceptions.InvalidS...
========================= 1 failed, 1 passed in 0.50s ==========================`;

const noScheme = `    def run():
>       requests.get("10.0.0.1:5050/state")
E       requests.exceptions.InvalidSchema: No connection adapters were found for '10.0.0.1:5050/state'`;

/** Output from pytest for a failed comparison. It includes a line that contains only the `E` prefix. */
const compared = `E       AssertionError: ended as TASK_FAILED
E       assert 'TASK_FAILED' == 'TASK_FINISHED'
E
E         - TASK_FINISHED
E         + TASK_FAILED`;

const chained = `E   ConnectionRefusedError: [Errno 111] Connection refused

During handling of the above exception, another exception occurred:

E   requests.exceptions.ConnectionError: refused
E    by 10.0.0.1`;

describe("failure message extraction from test output", () => {
  it("extracts the message from Vitest and node:test output", () => {
    const vitest = `⎯⎯⎯⎯⎯⎯⎯ Failed Tests 1 ⎯⎯⎯⎯⎯⎯⎯

 FAIL  test/hello.test.ts > runs a task
AssertionError: expected 'TASK_FAILED' to be 'TASK_FINISHED' // Object.is equality

Expected: "TASK_FINISHED"
Received: "TASK_FAILED"

 ❯ test/hello.test.ts:12:22
     11|   const end = await run();
⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯⎯[1/1]⎯

 Test Files  1 failed (1)
   Duration  423ms (transform 35ms, setup 0ms, import 53ms, tests 16ms, environment 0ms)`;
    assert.match(
      messageOf(vitest),
      /^test\/hello\.test\.ts > runs a task: AssertionError: expected 'TASK_FAILED' .*\nExpected: "TASK_FINISHED"\nReceived/,
    );
    const both = vitest.replace(" FAIL  ", " FAIL  test/hello.test.ts > is alike\n FAIL  ");
    assert.match(
      messageOf(both),
      /is alike: AssertionError: expected .*\n.* > runs a task: AssertionError: expected /,
    );
    const tap = (error: string): string => `TAP version 13
    not ok 1 - runs a task
      ---
      failureType: 'testCodeFailure'
      error: ${error}
      code: 'ERR_ASSERTION'
      ...
not ok 1 - all
  ---
  failureType: 'subtestsFailed'
  error: '1 subtest failed'
  ...
# fail 1
# duration_ms 246.19492`;
    assert.equal(
      messageOf(tap("\"'TASK_FAILED' == 'TASK_FINISHED'\"")),
      "runs a task: 'TASK_FAILED' == 'TASK_FINISHED'",
    );
    assert.equal(messageOf(tap("|-\n        two\n        lines")), "runs a task: two\nlines");
  });

  it('extracts a Go test\'s message that "go test -v" prints before the FAIL line', () => {
    const verbose = `=== RUN   TestGood
    good_test.go:9: fine
--- PASS: TestGood (0.01s)
=== RUN   TestKill
    kill_test.go:20: task ended as TASK_FAILED: Command exited with status 2
--- FAIL: TestKill (10.96s)
FAIL
exit status 1
FAIL	my/framework	11.0s`;
    assert.equal(
      messageOf(verbose),
      "TestKill: kill_test.go:20: task ended as TASK_FAILED: Command exited with status 2",
    );
  });

  it("extracts a Go panic's reason and location, or each failed Go test's message", () => {
    const late = `panic: test timed out after 12s
\trunning tests:
\t\tTestFinished (12s)

goroutine 7 [IO wait]:
internal/poll.(*pollDesc).waitRead(...)
\t/usr/local/go/src/internal/poll/fd_poll_runtime.go:89
FAIL\texample.org/x\t12.0s`;
    assert.equal(messageOf(late), "panic: test timed out after 12s\nrunning tests:\nTestFinished (12s)");
    const nil = `--- FAIL: TestFinished (0.03s)
panic: assignment to entry in nil map [recovered, repanicked]

goroutine 20 [running]:
testing.tRunner.func1()
\t/usr/local/go/src/testing/testing.go:1977 +0x349
example.org/x.(*Scheduler).Run(0x30f6b7fbfe90)
\t/home/ann/x/scheduler.go:125 +0x9be`;
    assert.equal(
      messageOf(nil),
      "panic: assignment to entry in nil map [recovered, repanicked]\nat scheduler.go:125",
    );
    const two = `--- FAIL: TestOne (0.02s)
    x_test.go:23: no offer
--- FAIL: TestTwo (0.01s)
    x_test.go:23: TASK_ERROR
FAIL`;
    assert.equal(messageOf(two), "TestOne: x_test.go:23: no offer\nTestTwo: x_test.go:23: TASK_ERROR");
  });

  it("extracts pytest's full error if one test failed, and one line per test if several failed", () => {
    assert.equal(
      messageOf(pytest(["test_hello", noScheme])),
      "test_hello: requests.exceptions.InvalidSchema: No connection adapters were found for '10.0.0.1:5050/state'",
    );
    assert.match(
      messageOf(pytest(["test_hello", compared])),
      /^test_hello: AssertionError: ended as TASK_FAILED\nassert 'TASK_FAILED' == 'TASK_FINISHED'\n- TASK_FINISHED\n\+ /,
    );
    assert.equal(
      messageOf(pytest(["test_hello", chained])),
      "test_hello: requests.exceptions.ConnectionError: refused\nby 10.0.0.1",
    );
    const method =
      "E   assert False\nE    +  where False = <built-in method endswith>('D')\nE    +    where <built-in method endswith> = 'LOST'.endswith";
    assert.match(messageOf(pytest(["test_a", method])), /'LOST'/);
    const origins =
      "E       assert None == 1\nE        +  where None = get('a')\nE        +    where get = {}.get";
    assert.equal(
      messageOf(pytest(["test_a", origins])),
      "test_a: assert None == 1\n+  where None = get('a')",
    );
    assert.equal(
      messageOf(pytest(["test_one", noScheme], ["test_two", chained])),
      "test_one: requests.exceptions.InvalidSchema: No connection adapters were found for '10.0.0.1:5050/state'\ntest_two: requests.exceptions.ConnectionError: refused",
    );
  });

  it("falls back to the last lines of output that are not part of a stack trace", () => {
    assert.equal(
      messageOf(node),
      "AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:\n1 !== 2",
    );
    assert.equal(messageOf(python), "ValueError: boom");
    assert.equal(messageOf(unittest), "ValueError: boom");
    assert.equal(messageOf(go), "panic: assignment to entry in nil map\nat x.go:2");
    assert.equal(messageOf(java), "Caused by: java.io.IOException: refused");
    const assertion =
      'hello: tests/hello.rs:12: assertion `left == right` failed: the task\n  left: "TASK_FAILED"\n right: "TASK_FINISHED"';
    assert.equal(messageOf(rust), assertion);
    const returned =
      '---- hello stdout ----\nError: "no offer came"\n\n\nfailures:\n    hello\n\ntest result: FAILED. 0 passed';
    assert.equal(messageOf(returned), 'hello: Error: "no offer came"');
    const compiler = `error[E0308]: mismatched types
  --> tests/hello.rs:16:24
   |
16 |     let end: u32 = run();
   |              ---   ^^^^^ expected \`u32\`, found \`Outcome\`

error: could not compile \`hello\` (test "hello") due to 1 previous error`;
    const gcc =
      "a.cpp:12:9: error: expected ';'\na.cpp:3:6: warning: 'f' defined but not used\nmake: *** [Makefile:2: a] Error 1";
    assert.equal(messageOf(gcc), "a.cpp:12:9: error: expected ';'");
    const fault = "make: *** [Makefile:8: test] Segmentation fault";
    assert.equal(messageOf(`./sched 10.0.0.1:5050\n${fault}`), fault);
    assert.equal(messageOf(compiler), "tests/hello.rs:16: error[E0308]: mismatched types");
    assert.equal(
      messageOf(
        "thread 'main' panicked at 'no offers', src/main.rs:2:5\nnote: run with `RUST_BACKTRACE=1` for more",
      ),
      "thread 'main' panicked at 'no offers', src/main.rs:2:5",
    );
    assert.equal(
      messageOf(maven),
      "ShellSchedulerTest.runsAShellCommand:14 expected: <TASK_FINISHED> but was: <TASK_FAILED>",
    );
    assert.equal(
      messageOf(mavenCompiler),
      "/home/ann/shell/src/main/java/ShellScheduler.java:[67,20] cannot find symbol\nsymbol:   variable offer\nlocation: class ShellScheduler",
    );
    assert.equal(messageOf(mavenFooter), "There are test failures.");
    assert.equal(
      messageOf(gradle),
      "org.opentest4j.AssertionFailedError: expected: <TASK_FINISHED> but was: <TASK_FAILED>",
    );
    const long = "x".repeat(3000);
    assert.equal(messageOf(`one\n\u001b[31m${long}\u001b[0m\nmake: *** [Makefile:2: test] Error 1\n`), long);
  });

  it("names each test that failed under mocha, Jest and unittest", () => {
    const mocha = `  1) finishes
  0 passing (470ms)
  2 failing

  1) a task
       finishes:

      AssertionError: TASK_ERROR
      + expected - actual
      at Context.<anonymous> (test/run.js:2:35)

  2) fails:
     Error: no offer
      at call (index.js:5:15)
     Caused by: Error: timeout`;
    const jest = `  ● Console

    console.log
  ● a task finishes

    AssertionError: TASK_ERROR

    > 2 | run();
  ● fails

    Error: no offer

      at call (index.js:5:15)
Tests:       2 failed, 2 total`;
    for (const text of [mocha, jest])
      assert.equal(messageOf(text), "a task finishes: AssertionError: TASK_ERROR\nfails: Error: no offer");
    const unittest = ["FAIL: test_a", "ERROR: test_b"].map(
      (head, i) => `${"=".repeat(70)}\n${head} (t.T)\n${"-".repeat(70)}
Traceback (most recent call last):\n  File "t.py", line 4, in t\n    run()\nValueError: ${i}\n`,
    );
    assert.equal(messageOf(unittest.join("\n")), "test_a: ValueError: 0\ntest_b: ValueError: 1");
    assert.equal(
      messageOf(`${unittest[0]}- a\n\n${"-".repeat(70)}\nRan 1 test in 0.7s`),
      "test_a: ValueError: 0\n- a",
    );
    assert.equal(messageOf("ERROR: connect (111)\nretrying\nno offer came"), "no offer came");
    assert.equal(messageOf(jest.slice(jest.indexOf("  ● fails"))), "fails: Error: no offer");
  });

  it("extracts the message from minitest and RSpec output, ignoring rake's closing lines", () => {
    const rake = `rake aborted!\nCommand failed with status (1)\n\nTasks: TOP => test\n(See full trace by running task with --trace)`;
    const failure = `  1) Failure:
RunTest#test_ends [test/run_test.rb:17]:
--- expected
+++ actual
@@ -1 +1 @@
-"TASK_FINISHED"
+nil
`;
    const error = `  2) Error:
RunTest#test_offers:
Timeout::Error: execution expired
    /usr/lib/ruby/3.1.0/net/protocol.rb:219:in \`rbuf_fill'
`;
    const end = `\n3 runs, 3 assertions, 1 failures, 1 errors, 0 skips\n${rake}`;
    assert.equal(messageOf(error + end), "RunTest#test_offers: Timeout::Error: execution expired");
    assert.equal(
      messageOf(failure + error + end),
      'RunTest#test_ends: expected "TASK_FINISHED", got nil\nRunTest#test_offers: Timeout::Error: execution expired',
    );
    const short = "  1) Failure:\nT#test_a [t.rb:1]:\nExpected: 1\n  Actual: 2\n";
    assert.equal(messageOf(short + end), "T#test_a: Expected: 1, Actual: 2");
    assert.equal(ownMessage((short + end).split("\n"), false), "Expected: 1, Actual: 2");
    assert.equal(messageOf(`no master given\n${rake}`), "no master given");
    const rspec = `Failures:

  1) a task ends
     Failure/Error: expect(state).to eq("TASK_FINISHED")

       expected: "TASK_FINISHED"
            got: nil

       (compared using ==)
     # ./spec/run_spec.rb:3:in \`block (2 levels) in <top (required)>'

1 example, 1 failure`;
    assert.equal(messageOf(rspec), 'a task ends: expected: "TASK_FINISHED" got: nil');
  });

  it("extracts the failed GoogleTest assertion, falling back to ctest's output", () => {
    const ctest = (output: string, how = "Failed"): string => `    Start 1: Run.Ends
1/1 Test #1: Run.Ends ....***${how}    6.20 sec
${output}
0% tests passed, 1 tests failed out of 1

The following tests FAILED:
\t  1 - Run.Ends (${how})
Errors while running CTest
Use "--rerun-failed --output-on-failure" to re-run the failed cases verbosely.`;
    const google = `[ RUN      ] Run.Ends
/home/ann/run_test.cpp:17: Failure
Value of: ended
  Actual: false
/home/ann/run_test.cpp:18: Failure
Failed
[  FAILED  ] Run.Ends (6195 ms)`;
    assert.equal(messageOf(ctest(google)), "Run.Ends: run_test.cpp:17: Value of: ended Actual: false");
    assert.equal(messageOf(ctest("subscribed\nno offer came")), "Run.Ends: no offer came");
    assert.equal(messageOf(ctest("no offer").replaceAll("Run.Ends", "runs a task")), "runs a task: no offer");
    assert.equal(
      messageOf(google.replace("Value of: ended", "Failed\nI0101 12:00:00.1 7 sched.cpp:1] New master")),
      "Run.Ends: run_test.cpp:17: Failed",
    );
    assert.equal(messageOf(ctest("subscribed", "Timeout")), "Run.Ends: Timeout, after: subscribed");
    assert.equal(messageOf(ctest("")), "Run.Ends: failed; ctest shows why with --output-on-failure");
  });

  it("extracts the message from the output of Surefire 2, which Maven 3.8 uses by default", () => {
    const results = `Results :

Failed tests:   ends(demo.OnceTest): expected:<TASK_FINISHED>

Tests in error: 
  fails(demo.OnceTest): test timed out

Tests run: 2, Failures: 1, Errors: 1, Skipped: 0
${mavenFooter}`;
    assert.equal(
      messageOf(results),
      "ends(demo.OnceTest): expected:<TASK_FINISHED>\nfails(demo.OnceTest): test timed out",
    );
  });

  it("returns the build tool's error if the test printed nothing", () => {
    assert.equal(
      messageOf('npm error Missing script: "test"\nnpm error'),
      'npm error Missing script: "test"',
    );
    assert.equal(messageOf(""), "");
  });
});

describe("the message of a test that uses libmesos", () => {
  it("is not what the driver logs as it stops", () => {
    const stop = "I0131 12:00:38.359591 20390 sched.cpp:1207] Stopping framework f8dae828-0000";
    assert.equal(messageOf(`the service did not come up\n${stop}`), "the service did not come up");
  });
});
