import assert from "node:assert/strict";
import { baseImage, foreignBase, localBase } from "../../../core/images/debian-base";
import { findImage } from "../../../core/images/engine-images";
import { found } from "../../../core/images/registry/look-up";
import { withSoftware } from "../../../core/images/sources/agent-software";
import { apacheImage, programsImage } from "../../../core/images/sources/apache/apache";
import { docker } from "../../../core/engine/docker";
import { quietOptions } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { EmulatingEngine } from "./emulating-engine";
import { copyImages, loadDebian } from "./images";

const arm64 = "linux/arm64";

describe("builds on an engine that emulates arm64", function () {
  this.timeout(3_600_000);
  let engine: EmulatingEngine;
  let environment: Disposable | undefined;

  const run = (image: string, ...argv: string[]): Promise<string> =>
    docker(["run", "--rm", "--network", "none", image, ...argv], { timeout: 300 });

  before(async () => {
    engine = new EmulatingEngine();
    await engine.start();
    await copyImages([localBase], engine.address);
    await loadDebian(foreignBase(arm64), engine.address);
    environment = withEnv({ DOCKER_HOST: engine.address });
  });
  after(async () => {
    environment?.[Symbol.dispose]();
    await engine.stop();
  });

  it("runs the commands of an image for arm64 hosts under emulation", async () => {
    const options = { ...quietOptions, platform: arm64 };
    const base = await findImage(await baseImage(options));
    assert.ok(base !== undefined);
    const built = await withSoftware(
      { ...found("base", base, "engine"), env: {} },
      "uname -m >/built-on",
      options,
    );
    assert.equal(built.platform, arm64);
    assert.equal(await run(built.id, "cat", "/built-on"), "aarch64\n");
  });

  it("builds a working Mesos with the compiler that an arm64 engine uses", async () => {
    const progress: string[] = [];
    const options = { ...quietOptions, onProgress: (line: string) => void progress.push(line) };
    await programsImage(options, arm64);
    assert.deepEqual(
      progress.filter((line) => line.includes("compiling")),
      ["building apache-compiler: compiling the Mesos programs"],
    );
    const { id } = await apacheImage("1.11.0", options);
    assert.match(await run(id, "mesos-keeper", "mesos-master", "--version"), /1\.11\.0/);
    const loadJni =
      "cd /opt/mesos-matrix/libmesos; cp /usr/lib/mesos/original/* mesos; ./check $PWD/libmesos.so";
    await run(id, "sh", "-ec", loadJni);
  });
});
