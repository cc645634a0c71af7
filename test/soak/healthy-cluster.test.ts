import assert from "node:assert/strict";
import type { PreviewReport } from "../../automation/preview/report";
import { inOrder } from "../helpers/in-order";
import { useScratch } from "../helpers/scratch";
import { until } from "../helpers/until";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import { cli, clusterText, start, succeeded, uniqueName } from "../helpers/harness";

needsLab.describe("a cluster on hosts that start without images", function () {
  inOrder(this);
  this.timeout(1_200_000);
  const name = uniqueName("healthy");
  const limit = { seconds: 900 };
  let lab: Lab;
  const scratch = useScratch("suite");

  before(async () => {
    lab = await Lab.start([{}, {}]);
  });
  after(async () => {
    await cli(["down", name], limit);
    await lab[Symbol.asyncDispose]();
  });

  const file = (version: string, domain = "mesos"): string => {
    const roles = [
      ["zookeeper", "master"],
      ["agent", "mesos-dns"],
    ];
    const hosts = lab.hosts.map(({ address, hostKey }, i) => ({ address, hostKey, roles: roles[i] }));
    const cluster = {
      mesos: { version, image: "apache" },
      mesosDns: { version: "0.6.0", image: "go", domain },
      target: { kind: "ssh", user: "root", identity: lab.identity, hosts },
    };
    return scratch.file(`${version}.yaml`, clusterText(cluster, name));
  };
  const succeeds = (...args: string[]): Promise<{ stdout: string; stderr: string }> =>
    succeeded(cli(args, limit));

  it("starts no Mesos-DNS while the masters' images are on their way, and leaves no image after Ctrl-C", async () => {
    using _slow = lab.network.throttle(1, "1mbit");
    const up = start(["bin/mesos-matrix", "up", file("1.7.1")], limit);
    await up.sees(/1\/4 containers/);
    const images = (n: number): Promise<string> =>
      lab.host(n).must("docker", "images", "--format", "{{.Repository}}");
    await until(
      "h2 has Mesos-DNS",
      async () => (await images(2)).includes("mesos-dns") || undefined,
      300,
      1000,
    );
    assert.doesNotMatch(await lab.host(2).must("docker", "ps", "--all"), /mesos-dns/);
    up.child.kill("SIGINT");
    assert.equal((await up.ended).code, 130);
    assert.equal(await images(1), "");
  });

  it("comes up at the next attempt, with a total for its uploads", async () => {
    const { stderr } = await succeeds("up", "--yes", file("1.7.1"));
    assert.match(stderr, /^sending images to h1: (\d+) of \1 MB$/m);
    assert.doesNotMatch(stderr, /whole image/);
  });

  it("counts a new version alike in both kinds of preview", async () => {
    const subjects = async (...flags: string[]): Promise<unknown> => {
      const { stdout } = await succeeds("preview", file("1.7.3"), "--format", "json", ...flags);
      return (JSON.parse(stdout) as PreviewReport).cluster?.changes.map(({ subject }) => subject);
    };
    assert.deepEqual(await subjects(), await subjects("--against", file("1.7.1")));
  });

  it("explains a restart, and counts stopped, replaced and unchanged containers once each", async () => {
    await lab.host(1).must("docker", "stop", `${name}-master-1`);
    const explained = /\d restarts?\n {2}last exited at .*\n.*master detection timed out/;
    await until(
      "status explains why Mesos-DNS exited",
      async () => explained.exec((await cli(["status", name])).stdout) ?? undefined,
      180,
      10_000,
    );
    const { stderr } = await succeeds("up", "--yes", file("1.7.1", "other"));
    assert.equal(stderr.match(/^\S+ containers$/gm)?.at(-1), "4/4 containers");
  });
});
