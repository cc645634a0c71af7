import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { stateDir } from "../../core/system/paths";
import { useScratch } from "../helpers/scratch";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import type { LabHost } from "../lab/host";
import { finish } from "../lab/run";
import { needsLab } from "../helpers/needs";
import { cli, patient, start, succeeds, uniqueName } from "../helpers/harness";
import { inOrder, standsAlone } from "../helpers/in-order";
import { until } from "../helpers/until";

needsLab.describe("mesos-matrix on SSH hosts", function () {
  // Use the same timeout as the commands in these tests.
  this.timeout(600_000);
  inOrder(this);
  let lab: Lab;
  const scratch = useScratch("suite");
  const name = uniqueName("hosts");

  before(async () => {
    const images = await clusterImages();
    // The fifth host starts without images, so they must be uploaded over SSH.
    lab = await Lab.start([1, 2, 3, 4, 5].map((n) => (n === 5 ? {} : { images })));
  });
  after(() => lab[Symbol.asyncDispose]());

  const target = (hosts: readonly number[]): string => {
    const each = hosts.map(
      (n) => `{ address: ${lab.host(n).address}, name: h${n}, hostKey: "${lab.host(n).hostKey}" }`,
    );
    return `target: { kind: ssh, identity: ${lab.identity}, hosts: [${each.join(", ")}] }`;
  };
  const cluster = (text: string, hosts = [1, 2, 3, 4, 5]): string =>
    scratch.file(
      `${name}.yaml`,
      `apiVersion: mesos-matrix/v1\nkind: Cluster\nname: ${name}\ncluster:\n  ${target(hosts)}\n  mesos: { version: "1.11.0", image: apache }\n  timings: fast\n  ${text}\n`,
    );
  const three = `zookeeper: { count: 3 }\n  masters: { count: 3, flags: ${JSON.stringify(patient)} }`;
  const agents = (rack: string): string =>
    `agents: [{ count: 4, resources: "cpus:1;mem:512" }, { count: 1, resources: "cpus:1;mem:512", attributes: { rack: ${rack} } }]`;
  const ids = async (): Promise<Map<string, string>> => {
    const listed = await Promise.all(lab.hosts.map((host) => containers(host)));
    return new Map(listed.flat());
  };
  const traces = async (): Promise<string[]> => {
    const all = await Promise.all(
      lab.hosts.map((host) =>
        host.must(
          "sh",
          "-c",
          "docker ps -aq; docker volume ls -q; docker network ls -q --filter type=custom; iptables-save | grep mesos-; ls /etc/mesos-matrix 2>/dev/null; true",
        ),
      ),
    );
    return all.flatMap((text) => text.split("\n").filter(Boolean));
  };

  it("starts an 11-node cluster on five hosts", async () => {
    const up = await cli(["up", cluster(`${three}\n  ${agents("a")}`)], { seconds: 600 });
    assert.equal(up.code, 0, up.stderr);
    // Both agent groups share one image, so it is uploaded once. The pattern does not match progress lines.
    assert.equal(up.stderr.match(/h5: sending mesos-matrix\/apache:1\.11\.0-\w+$/gm)?.length, 1, up.stderr);
    assert.doesNotMatch(up.stderr, /h[1-4]: sending/);
    const found = await ids();
    assert.equal(found.size, 11);
    assert.ok(up.stdout.includes(`mesos-matrix connect ${name} --open`), up.stdout);
    const leader = /leading master (master-\d)/.exec(up.stdout)?.[1] ?? "";
    assert.match(
      up.stdout,
      new RegExp(`${leader} +http://${lab.host(1).address.replace(/\.1$/, "")}\\.\\d:5050`),
    );
  });

  it('changes nothing on a second "up" @soak', async () => {
    const before = await ids();
    const up = await cli(["up", cluster(`${three}\n  ${agents("a")}`)], { seconds: 600 });
    assert.equal(up.code, 0, up.stderr);
    assert.deepEqual(await ids(), before);
    assert.doesNotMatch(up.stderr, /containers|sending/);
  });

  it("replaces only the agent whose attributes changed", async () => {
    const before = await ids();
    await succeeds(cli(["up", "--yes", cluster(`${three}\n  ${agents("b")}`)], { seconds: 600 }));
    const after = await ids();
    const changed = [...after].filter(([key, id]) => before.get(key) !== id).map(([key]) => key);
    assert.deepEqual(changed, [`${name}-agent-2-1`]);
  });

  it("shows a remote cluster and its logs from the local machine", async () => {
    const { stdout } = await cli(["ls", "--json"], { seconds: 300 });
    const listed = JSON.parse(stdout) as {
      name: string;
      target: string;
      containers: number;
      running: number;
    }[];
    const own = listed.find((cluster) => cluster.name === name);
    assert.deepEqual([own?.target, own?.containers, own?.running], ["ssh", 11, 11]);
    const logs = await cli(["logs", name, "agent-2-1"]);
    assert.equal(logs.code, 0, logs.stderr);
    assert.match(logs.stdout, /Agent attributes: \[ rack=b \]/);
  });

  it('runs the sample framework through the tunnels that the "connect" command opens', async () => {
    const run = await cli(["connect", name, "--", "node", "examples/node-framework/main.js"], {
      seconds: 300,
    });
    assert.equal(run.code, 0, run.stdout + run.stderr);
    assert.match(run.stdout, /finished/i);
  });

  it('lets this machine reach the cluster\'s internal addresses through the "connect" command', async () => {
    const connected = start(["bin/mesos-matrix", "connect", name], { seconds: 300 });
    let printed = "";
    connected.child.stdout?.on("data", (chunk: string) => (printed += chunk));
    await until("the tunnels are open", () => printed.includes("Ctrl-C closes") || undefined, 120);
    const page = /master-1 +(http:\S+) +\(in the cluster: (\S+)\)/.exec(printed);
    assert.ok(page, printed);
    assert.equal((await fetch(`${page[1] ?? ""}/health`)).status, 200);
    const proxy = /proxy +(socks5h:\S+)/.exec(printed)?.[1] ?? "";
    const curlCommand = [
      "curl",
      "-s",
      "--max-time",
      "30",
      "--proxy",
      proxy,
      `http://${page[2] ?? ""}/version`,
    ];
    const { stdout } = await finish(curlCommand);
    assert.match(stdout, /"1\.11\.0"/);
    connected.child.kill("SIGINT");
    assert.equal((await connected.ended).code, 0);
    await assert.rejects(fetch(`${page[1] ?? ""}/health`));
  });

  it("leads from the start page of connect to a standby, and on to the leader's advertised address @soak", async () => {
    const connected = start(["bin/mesos-matrix", "connect", name], { seconds: 300 });
    let printed = "";
    connected.child.stdout?.on("data", (chunk: string) => (printed += chunk));
    try {
      const startPage = await until("the start page", () => /3\. open (\S+)\n/.exec(printed)?.[1], 120);
      const text = async (file: string): Promise<string> => (await fetch(startPage + file)).text();
      const [, standby = ""] = /href="([^"]+)".*standby/.exec(await text("")) ?? [];
      const [, proxy = ""] = /SOCKS5 ([\d.:]+)/.exec(await text("proxy.pac")) ?? [];
      const state = await finish([
        "curl",
        "-sSL",
        "--noproxy",
        "",
        "--socks5-hostname",
        proxy,
        `${standby}state`,
      ]);
      assert.match(state.stdout, /"elected_time"/, state.stderr);
      const listeners = await finish(["ss", "-Hltn", `sport = :${new URL(startPage).port}`]);
      assert.ok(listeners.stdout.includes(proxy), listeners.stdout);
    } finally {
      connected.child.kill("SIGINT");
      await connected.ended;
    }
  });

  it("names connect beside the addresses that env prints", async () => {
    const { code, stdout, stderr } = await cli(["env", name]);
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^(?:export .*\n)+$/);
    assert.ok(stderr.includes(`mesos-matrix connect ${name} -- CMD`), stderr);
  });

  it('succeeds on a second "up" if a Docker engine died during the first attempt @soak', async () => {
    const file = cluster(`${three}\n  agents: [{ count: 10, resources: "cpus:1;mem:128" }]`);
    const up = start(["bin/mesos-matrix", "up", "--yes", file], { seconds: 600 });
    await up.sees(/\d\/\d+ containers/);
    await lab.host(2).killEngine();
    try {
      const { code, stderr } = await up.ended;
      assert.equal(code, 3, stderr);
      assert.match(stderr, /host h2 \(root@10\.77\.\d+\.2\): its Docker engine does not answer/);
      assert.match(stderr, /the other hosts are unchanged; update the cluster again when the host is back/);
      assert.doesNotMatch(stderr, /host h[1345] /);
      await lab.host(2).forgetProcess();
    } finally {
      await lab.host(2).startEngine();
    }
    await succeeds(cli(["up", "--yes", file], { seconds: 600 }));
    assert.equal((await ids()).size, 16);
  });

  it("removes all cluster resources from every host", async () => {
    await succeeds(cli(["down", name], { seconds: 600 }));
    assert.deepEqual(await traces(), []);
  });

  describe("with twenty containers on one host @soak", function () {
    inOrder(this);

    it("starts twenty containers on one host without exceeding sshd's default limits", async () => {
      const many = cluster('agents: [{ count: 18, resources: "cpus:0.1;mem:32" }]', [2]);
      await succeeds(cli(["up", many], { seconds: 600 }));
      assert.equal((await containers(lab.host(2))).length, 20);
    });

    it("removes an expired cluster from its hosts when gc runs", async () => {
      const file = path.join(stateDir(), "stacks", name, "cluster.json");
      const record = JSON.parse(readFileSync(file, "utf8")) as { ownership: object };
      const ownership = { ...record.ownership, expires: "2026-01-01T00:00:00.000Z" };
      writeFileSync(file, JSON.stringify({ ...record, ownership }));
      const { stdout } = await cli(["gc", name], { seconds: 600 });
      assert.equal(stdout, `${name}: removed: it expired at 2026-01-01T00:00:00.000Z\n`);
      assert.deepEqual(await traces(), []);
    });
  });

  // This suite comes last, because it leaves containers on the forgotten host.
  describe("with an unreachable host", function () {
    standsAlone(this);

    it('skips an unreachable host during "down" only if --forget-host is given', async () => {
      const up = await cli(["up", cluster("agents: [{ count: 2 }]", [3, 4])], { seconds: 600 });
      assert.equal(up.code, 0, up.stderr);
      lab.host(4).cable("down");
      try {
        const down = await cli(["down", name], { seconds: 600 });
        assert.equal(down.code, 1, down.stderr);
        assert.match(down.stderr, /host h4 .*cannot be reached.*--forget-host h4/s);
        assert.deepEqual(await containers(lab.host(3)), []);
        await succeeds(cli(["down", name, "--forget-host", "h4"], { seconds: 600 }));
      } finally {
        lab.host(4).cable("up");
      }
      assert.notDeepEqual(await containers(lab.host(4)), []);
    });
  });
});

/** Returns the name and id of every container on a host. */
async function containers(host: LabHost): Promise<[string, string][]> {
  const listed = await host.must(
    "docker",
    "ps",
    "--all",
    "--no-trunc",
    "--filter=label=mesos-matrix.node",
    "--format",
    "{{.Names}} {{.ID}}",
  );
  return listed
    .split("\n")
    .filter(Boolean)
    .map((line) => line.split(" ") as [string, string]);
}
