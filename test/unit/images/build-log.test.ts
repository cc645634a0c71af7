import assert from "node:assert/strict";
import { BuildError } from "../../../core/images/build/build-error";
import { BuildLog } from "../../../core/images/build/build-log";

function read(stdout: string, stderr: string) {
  const log = new BuildLog();
  const events = [
    ...stdout.split("\n").map((line) => log.add(line, "stdout")),
    ...stderr.split("\n").map((line) => log.add(line, "stderr")),
  ];
  const steps = events.flatMap((event) => (event && "started" in event ? [event.started.position] : []));
  return { steps, message: new BuildError("no image:", log.failure()).message };
}

const deprecation = `DEPRECATED: The legacy builder is deprecated and will be removed in a future release.
            Install the buildx component to build images with BuildKit:
            https://docs.docker.com/go/buildx/
`;

describe("build error formatting", () => {
  const expected =
    "no image:\n  step 2/2 failed with exit code 7: RUN ./install.sh && true\n    one\n    two";

  it("shows the failed step and its output if the legacy builder is used", () => {
    const stdout = `Sending build context to Docker daemon  2.048kB
Step 1/2 : FROM base
 ---> 0d21e641997a
Step 2/2 : RUN ./install.sh   && true
 ---> Running in 52c1c4c2b8a1
one
\u001B[91mtwo
\u001B[0mRemoving intermediate container 52c1c4c2b8a1`;
    const stderr = `${deprecation}\nThe command '/bin/sh -c ./install.sh && true' returned a non-zero code: 7`;
    assert.deepEqual(read(stdout, stderr), { steps: ["1/2", "2/2"], message: expected });
  });

  it("shows the failed step and its output if Podman builds", () => {
    const stdout = `Sending build context to Docker daemon  2.048kB
[2/2] STEP 1/2: FROM base
--> 0d21e641997a
[2/2] STEP 2/2: RUN ./install.sh   && true
one
two`;
    const stderr = `building at STEP "RUN ./install.sh   && true": while running runtime: exit status 7`;
    assert.deepEqual(read(stdout, stderr), { steps: ["1/2", "2/2"], message: expected });
  });

  it("shows the failed BuildKit step and omits the output of parallel stages", () => {
    const stderr = `#0 building with "default" instance using docker driver

#4 [tools 1/3] RUN make
#5 [stage-1 2/2] RUN ./install.sh   && true
#5 0.211 one
#4 0.300 compiling
#5 [stage-1 2/2] RUN ./install.sh   && true
#5 0.412 two
#5 ERROR: process "/bin/sh -c ./install.sh && true" did not complete successfully: exit code: 7
#4 CANCELED
------
 > [stage-1 2/2] RUN ./install.sh   && true:
0.211 one
0.412 two
------
ERROR: failed to build: failed to solve: process "/bin/sh -c ./install.sh && true" did not complete successfully: exit code: 7`;
    assert.deepEqual(read("", stderr), { steps: ["1/3", "2/2"], message: expected });
  });

  it("shows the builder's own error if no command failed", () => {
    assert.equal(
      read("", '#6 [2/3] COPY x /\n#6 ERROR: "/x": not found\nERROR: failed to solve').message,
      'no image:\n  step 2/3 failed: COPY x /\n    "/x": not found',
    );
    assert.equal(
      read("", `${deprecation}dockerfile parse error line 2: unknown instruction: RNU`).message,
      "no image:\n  dockerfile parse error line 2: unknown instruction: RNU",
    );
  });

  it("shows only the last 20 lines of output, truncated and stripped of control characters", () => {
    const lines = Array.from({ length: 50 }, (_, i) => `line ${i}`);
    const stdout = ["Step 1/1 : RUN x", ...lines, "\u001B]0;title\u0007a\bb", "x".repeat(5000)].join("\n");
    const shown = read(stdout, "returned a non-zero code: 1").message.split("\n").slice(2);
    assert.equal(shown.length, 20);
    assert.deepEqual(shown.slice(-3, -1), ["    line 49", "    a b"]);
    assert.match(shown.at(-1) ?? "", /^ +x{395}\.\.\.$/);
  });
});
