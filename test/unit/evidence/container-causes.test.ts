import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { ContainerStatus } from "../../../automation/observation/evidence/evidence";
import type { LikelyCause } from "../../../automation/observation/evidence/facts";
import { evidence, logLines } from "./fixtures";

function causeWith(
  change: Partial<ContainerStatus>,
  plain = evidence(),
  log = ["starting", "FATAL: no space"],
): LikelyCause {
  const node = plain.nodes[0]!;
  const own = {
    ...node,
    plan: {
      ...node.plan,
      key: "db",
      name: "c-db",
      role: "user" as const,
      hostMounts: [{ source: "/project/data", path: "/data", readOnly: true }],
    },
    finalState: { ...node.finalState!, lived: 1, ...change },
    log: logLines(...log),
  };
  return likelyCause({ ...plain, nodes: [...plain.nodes, own] });
}

describe("a container of the user's as the cause", () => {
  it("is named with its last lines if it crashed during the test", () => {
    assert.deepEqual(causeWith({ status: "exited", exitCode: 2 }), {
      id: "container-failed",
      text: "your container db exited with code 2. Its last lines: starting | FATAL: no space\n  read c-db.log",
    });
    assert.equal(causeWith({ health: "unhealthy" }).id, "container-failed");
  });

  it("gets the diagnosis of a secured cluster before any test, with only its last line", () => {
    const log = logLines("Refusing subscription of framework 'a' at x: Framework at x is not authenticated");
    const up = { kind: "not-ready", message: "", quotedContainer: "c-db" } as const;
    const early = { ...evidence({ nodes: { "master-1": { log } } }), up, test: undefined };
    assert.match(
      causeWith({ status: "exited", exitCode: 1 }, early).text,
      /^your container db exited with code 1\. Its last line: FATAL: no space\n {2}your framework did not authenticate /,
    );
  });

  const crashes = {
    "Error: later": "Error: handled\n    at a (/a.js:1:7) {\n  code: 1\n} retrying\n@",
    "panic: no store":
      "@\n\ngoroutine 1 [running]:\nmain.(*Q).open(0x0, {0x1, 0x2})\n\t/src/q.go:9 +0x5c\nmain.main()\n\t/src/main.go:31\nexit status 2",
    "Caused by: java.io.IOException: no store":
      'Exception in thread "main" java.lang.Error\n\tat A.main(A.java:1)\n@\n\tat B.b(B.java:2)\n\t... 1 more\nstopping\nflushing\nstopped',
    "Error: no store":
      "@\n    at open (/a.js:1:7)\n    at node:internal/main:33:47 {\n  code: 'X',\n  path: '/s'\n}\n\nNode.js v24.1.0",
    "KeyError: 'store'":
      'Traceback (most recent call last):\n  File "a.py", line 1, in <module>\n    a["store"]\n    ~^^^^^^^^^\n@',
    "no store":
      "thread 'main' panicked at src/main.rs:2:5:\n@\nstack backtrace:\n   0: rust_begin_unwind\n   1: q::main\n             at ./src/main.rs:2:5\nnote: Some details are omitted, run with `RUST_BACKTRACE=full`",
    "a.rb:1:in 'open': no store (RuntimeError)": "@\n\tfrom a.rb:2:in 'run'\n\tfrom a.rb:3:in '<main>'",
  };
  for (const [error, output] of Object.entries(crashes))
    it(`is quoted with its error, and no stack frame: ${error}`, () => {
      const up = { kind: "not-ready", message: "", quotedContainer: "c-db" } as const;
      const log = output.replace("@", error).split("\n");
      const { text } = causeWith({ status: "exited", exitCode: 2 }, { ...evidence(), up }, log);
      assert.equal(/Its (?:error|last line): ([^;\n]*)/.exec(text)?.[1], error);
    });

  it("gets advice that names its own key", () => {
    const advice = (line: string): string =>
      causeWith({ status: "exited", exitCode: 1 }, evidence(), [line]).text;
    assert.match(advice("mkdir: '/data/a': Read-only file system"), /containers\.db\.volumes.*:rw/);
    assert.match(advice("mkdir: '/sys/a': Read-only file system"), /read c-db\.log$/);
    assert.match(
      advice("dial tcp: lookup zk: no such host"),
      /MESOS_MATRIX_ZK\} in containers\.db\.environment$/,
    );
    assert.match(advice("Unable to connect to MASTER"), /read c-db\.log$/);
    assert.match(advice("dial tcp: lookup cache: no such host"), /read c-db\.log$/);
  });

  it("is in trouble by the same rules as in the verdict", () => {
    assert.match(causeWith({ outOfMemory: true }).text, /^your container db ran out of memory/);
    assert.match(causeWith({ status: "dead", exitCode: 1 }).text, /^your container db exited with code 1/);
  });

  it("is not blamed if it is healthy, or has finished its work", () => {
    assert.equal(causeWith({ health: "healthy" }).id, "unknown");
    assert.equal(causeWith({ status: "exited" }).id, "unknown");
  });
});
