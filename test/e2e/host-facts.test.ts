import assert from "node:assert/strict";
import * as path from "node:path";
import { cli, labelled, root, Scratch, start, uniqueName } from "../helpers/harness";
import { run } from "../lab/run";
import { matrixFile } from "../helpers/matrix-file";

/** Wraps the docker client so that its engine reports cgroup v2. */
function engineWithCgroup2(scratch: Scratch): Readonly<Record<string, string>> {
  const real = run("which", "docker").trim();
  const answer = '{"CgroupVersion":"2","ServerVersion":"28.2.1","NCPU":2,"MemTotal":8589934592}';
  const script = `#!/bin/sh\n[ "$*" = "info --format {{json .}}" ] && echo '${answer}' && exit 0\nexec ${real} "$@"\n`;
  scratch.program("docker", script);
  return { PATH: scratch.searchPath() };
}

describe("a cluster that the local Docker engine cannot run", function () {
  it('makes "up" fail and suggest a fix before anything is created', async () => {
    using scratch = new Scratch();
    const name = uniqueName("cgroup");
    const agents = '[{ flags: { isolation: "cgroups/mem" } }]';
    const file = scratch.file(
      "c.yaml",
      `apiVersion: mesos-matrix/v1\nkind: Cluster\nname: ${name}\ncluster: { mesos: { version: "1.4.3", image: simulator }, agents: ${agents} }\n`,
    );
    const { code, stderr } = await cli(["up", file], { env: engineWithCgroup2(scratch) });
    assert.equal(code, 3, stderr);
    assert.match(stderr, new RegExp(`${name} cannot run on this machine: agents\\[0\\]: .*cgroup v2`));
    assert.match(stderr, /remove it, or allow: \[isolation-cgroup-v2\]/);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });

  it("causes withCluster to throw before creating anything", async () => {
    using scratch = new Scratch();
    const script = scratch.file(
      "refused.js",
      `const { clusterSpec, withCluster } = require(${JSON.stringify(path.join(root, "dist/automation/library/automation.js"))});
const agents = [{ flags: { isolation: "cgroups/mem" } }];
const spec = clusterSpec({ mesos: { version: "1.4.3", image: "simulator" }, agents });
withCluster(spec, () => console.log("it runs")).catch((error) => console.log(error.message));`,
    );
    const { stdout, stderr } = await start([path.relative(root, process.execPath), script], {
      env: engineWithCgroup2(scratch),
    }).ended;
    assert.match(stdout, /cannot run on this machine: agents\[0\]: .*cgroup v2/, stderr);
  });

  it('is rejected by "run" but not by "check", because "check" does not query Docker', async () => {
    using scratch = new Scratch();
    const agents = [{ count: 1, flags: { isolation: "cgroups/mem" } }];
    const file = scratch.file(
      "m.yaml",
      matrixFile({
        command: ["true"],
        versions: ["1.4.3"],
        cluster: { mesos: { image: "simulator" }, agents },
      }),
    );
    const env = engineWithCgroup2(scratch);
    const { code, stdout, stderr } = await cli(["run", file, "--out", scratch.at("out")], {
      env,
    });
    assert.match(stdout, /mesos=1\.4\.3 +refused/, stderr);
    assert.equal(code, 2);
    const checked = await cli(["check", file], { env });
    assert.equal(checked.code, 0);
    assert.doesNotMatch(checked.stdout, /refused/);
  });
});
