import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { cli, clusterText, reportOf, start, succeeds, uniqueName } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters, needsLab } from "../helpers/needs";
import { useScratch } from "../helpers/scratch";
import { until } from "../helpers/until";
import { clusterImages, labReleases } from "../lab/images";
import { Lab } from "../lab/lab";

needsLab.describe("clusters that share ssh hosts", function () {
  this.timeout(600_000);
  let lab: Lab;
  const scratch = useScratch();

  beforeEach(async () => {
    const images = await clusterImages();
    lab = await Lab.start([{ images }, { images }]);
  });
  afterEach(() => lab[Symbol.asyncDispose]());

  const target = (count = 2): object => ({
    ...{ kind: "ssh", user: "root", identity: lab.identity },
    hosts: lab.hosts.slice(0, count).map(({ address, hostKey }) => ({ address, hostKey })),
  });
  const agents = [{ count: 1, resources: "cpus:1;mem:512;ports:[31000-31099]" }];
  /** Each test notes its version and its agent's address in `begun`, and then waits for the file `go`. */
  const matrix = (versions: readonly string[], cluster: object = {}): string[] => {
    const script = `agent=$(curl -sf "http://$MESOS_MATRIX_MASTER/slaves" | grep -o '@[0-9.]*')
      echo "$MESOS_MATRIX_MESOS_VERSION $agent" >>"$0/begun"
      until [ -e "$0/go" ]; do sleep 0.2; done
      curl -sf "http://$MESOS_MATRIX_MASTER/version"`;
    const text = matrixFile({
      versions,
      cluster: { target: target(), agents, ...cluster },
      command: ["sh", "-c", script, scratch.path],
      test: { framework: false, timeout: "5m" },
    });
    return ["run", scratch.file("matrix.yaml", text), "--out", scratch.at("runs"), "--json"];
  };
  const begun = (count: number): Promise<string[]> => {
    const file = scratch.at("begun");
    const lines = (): string[] => (existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : []);
    const addresses = (): string[] => lines().map((line) => line.split("@")[1]!);
    return until(`${count} tests have begun`, () => (lines().length >= count ? addresses() : undefined), 300);
  };
  const traces = (n: number): Promise<string> =>
    lab.host(n).must("sh", "-c", "docker ps -aq; docker volume ls -q; iptables-save | grep mesos-; true");

  needsClusters(2).it("gives cells a host each, and lets another wait for their ports", async () => {
    const run = start(["bin/mesos-matrix", ...matrix(labReleases.slice(0, 3)), "--concurrency", "3"], {
      seconds: 500,
    });
    const addresses = await begun(2);
    assert.deepEqual(addresses.sort(), [lab.host(1).address, lab.host(2).address]);
    await run.sees(/waits, because \S+ holds ports 31000-31099 on h1, which agent-1 needs/);
    // Each cell has a firewall only on its own host.
    for (const n of [1, 2]) assert.equal((await traces(n)).match(/^:mesos-\w+-bar/gm)?.length, 1);
    scratch.file("go", "");
    const { code, stdout, stderr } = await run.ended;
    assert.equal(code, 0, stderr);
    assert.deepEqual(
      reportOf(stdout).cells.map(({ verdict }) => verdict),
      ["passed", "passed", "passed"],
    );
    assert.match(stderr, / s on h1\b/);
    assert.match(stderr, / s on h2\b/);
    assert.deepEqual([await traces(1), await traces(2)], ["", ""]);
  });

  needsClusters(1).it("runs a cell again on the other host if its own loses power", async () => {
    const args = matrix(labReleases.slice(1));
    const run = start(["bin/mesos-matrix", ...args, "--concurrency", "1", "--fail-fast"], { seconds: 500 });
    assert.deepEqual(await begun(1), [lab.host(1).address]);
    await lab.host(1).powerOff();
    scratch.file("go", "");
    const { code, stdout, stderr } = await run.ended;
    assert.equal(code, 0, stderr);
    const { cells } = reportOf(stdout);
    assert.deepEqual(
      cells.map(({ verdict, machine, attempts }) => ({ verdict, machine, attempts })),
      Array(2).fill({ verdict: "passed", machine: "h2", attempts: [] }),
    );
    assert.equal(stderr.match(/^h1 is lost: /gm)?.length, 1, stderr);
    assert.doesNotMatch(stderr, /could not be removed|host is back|error/);
    assert.equal(await traces(2), "");

    await lab.host(1).powerOn();
    assert.notEqual(await traces(1), "");
    const remedy = /mesos-matrix (down \S+ --without-state --file) MATRIX_FILE/.exec(stderr)![1]!;
    await succeeds(cli([...remedy.split(" "), args[1]!], { seconds: 120 }));
    assert.equal(await traces(1), "");
  });

  needsClusters(2).it(
    "keeps two runs apart that start together, and share only the hosts @soak",
    async () => {
      const [, file = ""] = matrix(["1.11.0"]);
      const runs = ["one", "two"].map((machine) => {
        const folder = scratch.at(machine);
        const env = { XDG_STATE_HOME: folder, PULUMI_CONFIG_PASSPHRASE: machine };
        return cli(["run", file, "--out", path.join(folder, "runs")], { env, seconds: 500 });
      });
      assert.deepEqual((await begun(2)).sort(), [lab.host(1).address, lab.host(2).address]);
      scratch.file("go", "");
      for (const { code, stderr } of await Promise.all(runs)) assert.equal(code, 0, stderr);
    },
  );

  needsClusters(2).it(
    "warns a lasting cluster of a taken service port, and does not call it ready @soak",
    async () => {
      const settings = {
        target: target(1),
        marathon: { version: "1.7.216", image: "simulator" },
        loadBalancer: { image: "haproxy" },
        agents: [{ count: 1, resources: "cpus:1;mem:512" }],
      };
      const app = { id: "/web", cpus: 0.1, mem: 32, cmd: "sleep 600", labels: { HAPROXY_GROUP: "external" } };
      const up = (name: string, port: number): ReturnType<typeof cli> => {
        const apps = [{ ...app, portDefinitions: [{ port }] }];
        const cluster = { ...settings, mesos: { version: "1.11.0", image: "apache" }, timings: "fast", apps };
        const text = clusterText(cluster, name);
        return cli(["up", "--yes", scratch.file(`${name}.yaml`, text)], { seconds: 300 });
      };
      const first = uniqueName("first");
      const second = uniqueName("second");
      try {
        const alone = await up(first, 60_001);
        assert.equal(alone.code, 0, alone.stderr);
        assert.doesNotMatch(alone.stderr, / holds /);

        const shared = await up(second, 60_001);
        assert.ok(shared.stderr.includes(`warning: ${first} holds port 60001 on h1`), shared.stderr);
        assert.match(shared.stderr, /is not ready: the load balancer cannot bind port 60001 for \/web/);
        assert.equal(shared.code, 4);
        await succeeds(up(second, 60_002));

        // Unlike a new cluster, one that is updated stays when it is not ready.
        assert.equal((await up(second, 60_001)).code, 4);
        for (const command of [
          ["status", second],
          ["wait", second, "--timeout", "3s"],
        ]) {
          const { code, stdout, stderr } = await cli(command, { seconds: 120 });
          assert.equal(code, 4, stderr);
          assert.match(stdout + stderr, /bind port 60001 for \/web/);
        }

        const run = await cli(matrix(["1.11.0"], settings), { seconds: 120 });
        assert.equal(run.code, 3, run.stderr);
        assert.match(reportOf(run.stdout).cells[0]!.reason, /10000-20000 on h1.*is a lasting cluster/s);
      } finally {
        for (const name of [first, second]) await cli(["down", name], { seconds: 300 });
      }
    },
  );
});
