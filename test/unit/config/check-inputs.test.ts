import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import * as path from "node:path";
import { cli, Scratch } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";

const command = ["true"];
const versions = ["1.8.1", "1.11.0"];
const secret = (env: string): object => ({ TOKEN: { secret: { env } } });

describe("check, if this machine lacks what a file names", () => {
  it("warns once about each secret that is not set", async () => {
    using scratch = new Scratch();
    const cluster = {
      containers: {
        db: { image: "postgres:16", environment: secret("OF_DB") },
        queue: { image: "redis:7", environment: secret("OF_QUEUE") },
      },
    };
    const test = { env: secret("OF_TEST") };
    const file = scratch.file("m.yaml", matrixFile({ command, versions, cluster, test }));
    const { code, stderr } = await cli(["check", file], { env: { OF_QUEUE: "hunter2-hunter2" } });
    assert.equal(code, 0, stderr);
    const unset = [...stderr.matchAll(/variable (\w+) is not set/g)].map(([, name]) => name);
    assert.deepEqual(unset.sort(), ["OF_DB", "OF_TEST"]);
    assert.doesNotMatch(stderr, /hunter2/);
  });

  it("warns once about each missing source of an image", async () => {
    using scratch = new Scratch();
    mkdirSync(path.join(scratch.path, "present"));
    const mesos = [
      { version: "1.12.0-rc1", image: { installTree: "rc1" } },
      { version: "1.12.0-rc2", image: { archive: "rc2.tar" } },
      { version: "1.12.0-rc3", image: { installTree: "present" } },
    ];
    const cluster = { containers: { scheduler: { build: "scheduler" } } };
    const test = { image: { build: "tests" } };
    const file = scratch.file("m.yaml", matrixFile({ command, axes: { mesos }, cluster, test }));
    const { code, stderr } = await cli(["check", file]);
    assert.equal(code, 0, stderr);
    const missing = [...stderr.matchAll(/([\w.]+) does not exist/g)].map(([, name]) => name);
    assert.deepEqual(missing.sort(), ["rc1", "rc2.tar", "scheduler", "tests"]);
  });

  it("accepts the build of another tag of the same commit", async () => {
    using scratch = new Scratch();
    const builds = path.join(scratch.path, "builds");
    mkdirSync(path.join(builds, "1.11.0"), { recursive: true });
    const cluster = { mesos: { image: { installTree: `${builds}/{version}` } } };
    const file = scratch.file("m.yaml", matrixFile({ command, versions: ["1.8.1", "1.11.0-rc1"], cluster }));
    const { stderr } = await cli(["check", file]);
    const missing = [...stderr.matchAll(/([\w.-]+) does not exist/g)].map(([, name]) => name);
    assert.deepEqual(missing, ["1.8.1"]);
  });
});
