import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { eventually } from "../helpers/mesos";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import { reportOf, Scratch, start } from "../helpers/harness";

needsLab.describe("mesos-matrix run during a Docker engine restart", function () {
  this.timeout(600_000);
  let lab: Lab;

  before(async () => {
    lab = await Lab.start([{ images: await clusterImages() }]);
  });
  after(async () => {
    await lab[Symbol.asyncDispose]();
  });

  it("runs the interrupted cell again, and goes on", async () => {
    using scratch = new Scratch();
    const host = lab.host(1);
    const begun = scratch.at("begun");
    const again = scratch.at("again");
    const script = `case $MESOS_MATRIX_MESOS_VERSION in
      1.7.3) test -e ${begun} && exit 0; touch ${begun}; until test -e ${again}; do sleep 0.2; done; echo "the cluster went away"; exit 9 ;;
    esac`;
    const file = scratch.file(
      "m.yaml",
      JSON.stringify({
        apiVersion: "mesos-matrix/v1",
        kind: "Matrix",
        cluster: {
          target: {
            kind: "ssh",
            hosts: [{ address: host.address, user: "root", identity: lab.identity, hostKey: host.hostKey }],
          },
          mesos: { image: "apache" },
          timings: "fast",
          agents: [{ count: 1, resources: "cpus:1;mem:512" }],
        },
        axes: { mesos: ["1.7.3", "1.11.0"] },
        test: { command: ["sh", "-c", script], timeout: "5m", framework: false },
      }),
    );
    const flags = ["--out", scratch.path, "--json", "--concurrency", "1"];
    const running = start(["bin/mesos-matrix", "run", file, ...flags], { seconds: 550 });
    await eventually("the first test, or the end of the run", 300, () =>
      Promise.resolve(existsSync(begun) || running.child.exitCode !== null ? true : undefined),
    );
    await host.killEngine();
    await host.startEngine();
    writeFileSync(again, "");
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 0, stderr + stdout);
    const report = reportOf(stdout);
    assert.deepEqual(
      report.cells.map(({ verdict }) => verdict),
      ["passed", "passed"],
    );
    assert.match(
      stderr,
      /^mesos=1\.7\.3: (?:lost with h1, and will start again|will start again, because h1 )/m,
    );
    const label = `label=mesos-matrix.run=${report.run}`;
    assert.equal(await host.must("docker", "ps", "--all", "--quiet", "--filter", label), "");
    assert.equal(await host.must("docker", "volume", "ls", "--quiet", "--filter", label), "");
  });
});
