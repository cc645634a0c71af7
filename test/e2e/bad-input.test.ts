import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { cli, forbidDocker, Scratch } from "../helpers/harness";

const matrix = (change: string): string =>
  `apiVersion: mesos-matrix/v1
kind: Matrix
cluster:
  mesos: { image: simulator }
axes:
  mesos: ["1.11.0"]
test:
  command: ["true"]
${change}`;

/** Runs a matrix file that should be rejected. A fake docker client records whether it was called. */
async function refused(
  text: string | undefined,
): Promise<{ code: number | null; stderr: string; stdout: string }> {
  using scratch = new Scratch();
  const docker = forbidDocker(scratch);
  const file = text === undefined ? scratch.at("nowhere.yaml") : scratch.file("m.yaml", text);
  const env = { MESOS_MATRIX_TEST_PATH: scratch.path, ...docker.env };
  const ended = await cli(["run", file], { env });
  assert.equal(docker.called(), false, "Docker was called");
  return ended;
}

describe("the mesos-matrix command line", function () {
  it("lists every error in an invalid matrix file without calling Docker", async () => {
    const { code, stderr, stdout } = await refused(
      matrix("  timeout: 30\n").replace("image: simulator", "image: simulatr").replace('"1.11.0"', "1.10"),
    );
    assert.equal(code, 2);
    assert.equal(stdout, "");
    assert.match(stderr, /m\.yaml:4:\d+: .*simulatr/);
    assert.match(stderr, /m\.yaml:6:\d+: .*1\.10/);
    assert.match(stderr, /m\.yaml:9:\d+: .*timeout/);
  });

  it("rejects a matrix file that is missing, is a folder or is too large", async () => {
    assert.match((await refused(undefined)).stderr, /nowhere\.yaml: there is no such file/);
    const folder = await cli(["run", "examples"]);
    assert.equal(folder.code, 2);
    assert.match(folder.stderr, /directory/);
    const huge = await refused(matrix(`# ${"x".repeat(10 * 1024 * 1024)}\n`));
    assert.equal(huge.code, 2);
    assert.match(huge.stderr, /larger than 1 MiB/);
  });

  it("rejects a YAML alias bomb", async () => {
    const lines = ["a: &a [x, x, x, x, x, x, x, x, x]"];
    for (const [from, to] of ["ab", "bc", "cd", "de", "ef", "fg", "gh", "hi"].map((pair) => pair.split(""))) {
      lines.push(
        `${to ?? ""}: &${to ?? ""} [${Array.from({ length: 9 }, () => `*${from ?? ""}`).join(", ")}]`,
      );
    }
    const { code, stderr } = await refused(`${lines.join("\n")}\n`);
    assert.equal(code, 2);
    assert.match(stderr, /alias/);
  });

  it("prints the version for --version", async () => {
    const { code, stdout } = await cli(["--version"]);
    assert.equal(code, 0);
    assert.match(stdout, /^\d+\.\d+\.\d+\n$/);
  });

  it("exits with 2 and prints a usage error for invalid arguments", async () => {
    for (const args of [
      [],
      ["rnu"],
      ["run"],
      ["run", "x.yaml", "--concurrency", "many"],
      ["up", "--nme", "x"],
    ]) {
      const { code, stderr } = await cli(args);
      assert.equal(code, 2, args.join(" "));
      assert.match(stderr, /usage|error/i, args.join(" "));
    }
    assert.match((await cli(["stauts"])).stderr, /Did you mean status\?/);
  });
});

describe("a Docker engine that accepts connections but never responds", () => {
  it("causes the up, run and doctor commands to time out quickly", async () => {
    using scratch = new Scratch();
    const socket = scratch.at("docker.sock");
    await using server = createServer((client) => client.on("error", () => undefined).resume()).listen(
      socket,
    );
    await once(server, "listening");
    const env = { DOCKER_HOST: `unix://${socket}` };
    const [up, run, doctor] = await Promise.all([
      cli(["up", "--mesos", "1.11.0", "--name", "hung"], { env }),
      cli(["run", scratch.file("m.yaml", matrix("")), "--out", scratch.path], { env }),
      cli(["doctor"], { env }),
    ]);
    assert.deepEqual([up.code, run.code, doctor.code], [3, 3, 3]);
    for (const { stderr } of [up, run]) assert.match(stderr, /did not answer within 8 s\nrestart it/);
    assert.match(doctor.stdout, /✗ no Docker engine answers: .*timed out after 8 s/);
  });
});
