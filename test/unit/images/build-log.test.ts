import assert from "node:assert/strict";
import { containerImage } from "../../../core/images/sources/container-image";
import { quietOptions } from "../../helpers/harness";
import { useFakeMachine } from "../fake/machine";

const deprecation = `DEPRECATED: The legacy builder is deprecated and will be removed in a future release.
            Install the buildx component to build images with BuildKit:
            https://docs.docker.com/go/buildx/
`;

describe("the error of a failed build", () => {
  const machine = useFakeMachine();
  const expected = "step 2/2 failed with exit code 7: RUN ./install.sh && true\n    one\n    two";

  /** Builds with a Docker that prints this. Returns the steps in the progress, and the error below its headline. */
  async function read(stdout: string, stderr: string): Promise<{ steps: string[]; message: string }> {
    const steps: string[] = [];
    const onProgress = (line: string): unknown => steps.push(...(/(?<=: step )\d+\/\d+/.exec(line) ?? []));
    machine.file("web/Dockerfile", "");
    machine.on(/^docker build /, { code: 1, stdout, stderr });
    const source = { kind: "build", context: "web", dockerfile: undefined, args: {} } as const;
    const { message } = await containerImage("web", source, { ...quietOptions, onProgress }).then(
      () => assert.fail("the build succeeded"),
      (error: unknown) => error as Error,
    );
    return { steps, message: message.replace("web: build: the image cannot be built:\n  ", "") };
  }

  it("shows the failed step and its output if the legacy builder is used", async () => {
    const stdout = `Sending build context to Docker daemon  2.048kB
Step 1/2 : FROM base
 ---> 0d21e641997a
Step 2/2 : RUN ./install.sh   && true
 ---> Running in 52c1c4c2b8a1
one
\u001B[91mtwo
\u001B[0mRemoving intermediate container 52c1c4c2b8a1`;
    const stderr = `${deprecation}\nThe command '/bin/sh -c ./install.sh && true' returned a non-zero code: 7`;
    assert.deepEqual(await read(stdout, stderr), { steps: ["1/2", "2/2"], message: expected });
  });

  it("shows the failed step and its output if Podman builds", async () => {
    const stdout = `Sending build context to Docker daemon  2.048kB
[2/2] STEP 1/2: FROM base
--> 0d21e641997a
[2/2] STEP 2/2: RUN ./install.sh   && true
one
two`;
    const stderr = `building at STEP "RUN ./install.sh   && true": while running runtime: exit status 7`;
    assert.deepEqual(await read(stdout, stderr), { steps: ["1/2", "2/2"], message: expected });
  });

  it("shows the failed BuildKit step and omits the output of parallel stages", async () => {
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
    assert.deepEqual(await read("", stderr), { steps: ["1/3", "2/2"], message: expected });
  });

  it("shows the builder's own error if no command failed", async () => {
    assert.equal(
      (await read("", '#6 [2/3] COPY x /\n#6 ERROR: "/x": not found\nERROR: failed to solve')).message,
      'step 2/3 failed: COPY x /\n    "/x": not found',
    );
    assert.equal(
      (await read("", `${deprecation}dockerfile parse error line 2: unknown instruction: RNU`)).message,
      "dockerfile parse error line 2: unknown instruction: RNU",
    );
  });

  it("shows only the last 20 lines of output, truncated and stripped of control characters", async () => {
    const lines = Array.from({ length: 50 }, (_, i) => `line ${i}`);
    const stdout = ["Step 1/1 : RUN x", ...lines, "\u001B]0;title\u0007a\bb", "x".repeat(5000)].join("\n");
    const shown = (await read(stdout, "returned a non-zero code: 1")).message.split("\n").slice(1);
    assert.equal(shown.length, 20);
    assert.deepEqual(shown.slice(-3, -1), ["    line 49", "    a b"]);
    assert.match(shown.at(-1) ?? "", /^ +x{395}\.\.\.$/);
  });
});
