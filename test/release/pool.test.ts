import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { openStack } from "../../core/pulumi/stack";
import { forgetStack } from "../helpers/forget-stack";
import { useScratch } from "../helpers/scratch";
import { clusterImages, labReleases as versions } from "../lab/images";
import { Lab } from "../lab/lab";
import { eventually } from "../helpers/mesos";
import { type LabMachines, machinesVariable } from "../lab/hosts-program";
import { needsClusters, needsLab } from "../helpers/needs";
import { cli, root, start, succeeds, uniqueName, type Running } from "../helpers/harness";

needsLab.describe("a matrix on hosts from another stack", () => {
  const pool = uniqueName("pool");
  let lab: Lab;
  const scratch = useScratch("suite");

  before(async () => {
    const images = await clusterImages();
    lab = await Lab.start([{ images }, { images }]);
    // Use emulated hosts instead of Google Cloud machines. Their private key is stored as a stack secret.
    const hosts = lab.hosts.map(({ address, hostKey, n }) => ({
      name: `h${n}`,
      address,
      hostKey,
      privateKey: pulumi.secret(readFileSync(lab.identity, "utf8")),
    }));
    const { stack } = await openStack(pool, () => Promise.resolve({ hosts }));
    await stack.up();
  });
  after(async () => {
    await forgetStack(pool);
    await lab[Symbol.asyncDispose]();
  });

  needsClusters(2).it("runs two cells concurrently on the same hosts, using separate ports", async () => {
    // Make each cell's test wait for the other test to start, so that the run passes only if both run concurrently.
    const meet = scratch.at("begun");
    const test = scratch.file(
      "test.js",
      `const fs = require("node:fs");
       const begun = ${JSON.stringify(meet)};
       fs.appendFileSync(begun, process.env.MESOS_MATRIX_CELL + "\\n");
       (async () => {
         const answer = await fetch("http://" + process.env.MESOS_MATRIX_MASTER + "/version");
         console.log("version", (await answer.json()).version);
         while (fs.readFileSync(begun, "utf8").trim().split("\\n").length < 2) await new Promise((r) => setTimeout(r, 100));
       })();`,
    );
    const file = scratch.file(
      "matrix.yaml",
      `apiVersion: mesos-matrix/v1
kind: Matrix
cluster:
  target: { kind: ssh, hostsFrom: ${pool} }
  mesos: { image: apache }
  timings: fast
  agents: [{ count: 2, resources: "cpus:1;mem:128" }]
axes:
  mesos: [${versions[0]}, ${versions.at(-1)}]
test: { command: [node, ${test}], timeout: 5m }
`,
    );
    const out = scratch.at("runs");
    await succeeds(cli(["run", file, "--concurrency", "2", "--out", out, "--json"], { seconds: 600 }));
    const [folder = ""] = readdirSync(out);
    const cells = readdirSync(path.join(out, folder), { withFileTypes: true }).filter((entry) =>
      entry.isDirectory(),
    );
    assert.equal(cells.length, 2);
    const addresses = cells.flatMap(({ name }) => {
      const text = readFileSync(path.join(out, folder, name, "cluster.json"), "utf8");
      const { masters, agents } = JSON.parse(text) as Record<"masters" | "agents", { address: string }[]>;
      return [...masters, ...agents].map(({ address }) => address);
    });
    assert.equal(new Set(addresses).size, 6, addresses.join(" "));
    const left = await Promise.all(
      lab.hosts.map((host) => host.must("sh", "-c", "docker ps -aq; docker volume ls -q")),
    );
    assert.deepEqual(left, ["", ""]);
  });

  needsClusters(2).describe("a run that creates its own machines @soak", () => {
    const machines = path.join(__dirname, "..", "lab", "run-matrix.js");
    let log: string;
    let listed: string;
    let lastRun = "";

    const matrix = (name: string, script: string, mesos: readonly string[], count = 2): string =>
      scratch.file(
        `${name}.yaml`,
        JSON.stringify({
          ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix" },
          cluster: {
            target: { kind: "gcp", region: "europe-west1", sshFrom: ["192.0.2.7/32"], count },
            mesos: { image: "apache" },
            timings: "fast",
            agents: [{ count: 1, resources: "cpus:1;mem:128" }],
          },
          axes: { mesos },
          test: { command: ["sh", "-c", script], timeout: "5m", untested: "warn" },
        }),
      );
    const run = (file: string): Running => {
      const hosts = lab.hosts.map(({ address, hostKey, n }) => ({
        ...{ name: `h${n}`, address, port: 22, user: "root", hostKey, privateAddress: address },
        privateKey: readFileSync(lab.identity, "utf8"),
      }));
      log = scratch.at(uniqueName("log"));
      listed = scratch.file(uniqueName("machines"), JSON.stringify({ hosts, log }));
      return start([path.relative(root, process.execPath), machines, file, scratch.at("made")], {
        env: { [machinesVariable]: listed },
        seconds: 600,
      });
    };
    const lines = (): string[] => {
      const all = readFileSync(log, "utf8").trim().split("\n");
      return all.map((line) => line.replace(/ hosts-[0-9a-f]{8} /, " ")).sort();
    };
    const allEvents = ["deleted h1", "deleted h2", "made h1", "made h2"];
    const onHosts = (): Promise<string[]> =>
      Promise.all(lab.hosts.map((host) => host.must("sh", "-c", "docker ps -aq; docker volume ls -q")));
    /** Returns the `mesos-matrix ls` entries for the latest run that created its own machines. */
    const ofRun = async (): Promise<string[]> => {
      const name = / (hosts-[0-9a-f]{8}) /.exec(readFileSync(log, "utf8"))?.[1];
      const all = JSON.parse((await cli(["ls", "--json"])).stdout) as { name: string; run: string }[];
      lastRun = all.find((one) => one.name === name)?.run ?? lastRun;
      return all
        .filter((one) => one.name === name || (lastRun !== "" && one.run === lastRun))
        .map((one) => one.name);
    };

    it("deletes the shared machines only after collecting the logs of failed cells", async () => {
      const passes = `[ "$MESOS_MATRIX_MESOS_VERSION" != ${versions[0] ?? ""} ]`;
      const { code, stderr } = await run(matrix("whole", passes, versions.slice(0, 2))).ended;
      assert.equal(code, 5, stderr);
      const kept = readdirSync(scratch.at("made"), { recursive: true, encoding: "utf8" });
      for (const file of [
        "master-1.log",
        "agent-1.log",
        "state/master-1.json",
        "state/agent-1.json",
        "zookeeper.txt",
      ])
        assert.ok(
          kept.some((name) => name.endsWith(file)),
          `${file} is not in ${kept.join(" ")}`,
        );
      assert.match(stderr, /creating 2 machines for the cells of this run: hosts-[0-9a-f]{8}\n/);
      assert.deepEqual(lines(), allEvents);
      assert.deepEqual(await onHosts(), ["", ""]);
      assert.deepEqual(await ofRun(), []);
    });

    it("deletes the machines on Ctrl-C", async () => {
      const pending = run(matrix("interrupted", "sleep 300", versions.slice(0, 1)));
      await pending.sees(/mesos=1\.4\.3: test on h1\n/);
      pending.child.kill("SIGINT");
      const { code, stderr } = await pending.ended;
      assert.equal(code, 130, stderr);
      assert.deepEqual(lines(), allEvents);
      assert.deepEqual(await onHosts(), ["", ""]);
      assert.deepEqual(await ofRun(), []);
    });

    it("replaces a lost machine, and runs its cell again", async () => {
      const go = scratch.at("go");
      const script = `until [ -e ${go} ]; do sleep 0.2; done; curl -sf "http://$MESOS_MATRIX_MASTER/version"`;
      const pending = run(matrix("lost", script, versions.slice(0, 1), 1));
      await pending.sees(/mesos=1\.4\.3: test on h1\n/);
      // The lab's second host is the successor.
      const given = JSON.parse(readFileSync(listed, "utf8")) as LabMachines;
      writeFileSync(listed, JSON.stringify({ ...given, hosts: [{ ...given.hosts[1], name: "h1" }] }));
      await lab.host(1).powerOff();
      try {
        writeFileSync(go, "");
        const { code, stderr } = await pending.ended;
        assert.equal(code, 0, stderr);
        assert.match(
          stderr,
          /lost with h1, and will start again\n.*replacing the machine h1 .*✓ mesos=1\.4\.3/s,
        );
        assert.doesNotMatch(stderr, /could not be removed|is back|may still have/);
        assert.deepEqual(await ofRun(), []);
      } finally {
        await lab.host(1).powerOn();
        await lab
          .host(1)
          .must(
            "sh",
            "-c",
            "docker ps -aq | xargs -r docker rm -f; docker volume ls -q | xargs -r docker volume rm",
          );
      }
    });

    it('leaves nothing behind once "gc" has run, even if the run was killed', async () => {
      const pending = run(matrix("killed", "sleep 300", versions.slice(0, 1)));
      await pending.sees(/mesos=1\.4\.3: test on h1\n/);
      pending.child.kill("SIGKILL");
      await pending.ended;
      assert.deepEqual(lines(), ["made h1", "made h2"]);
      assert.equal((await ofRun()).length, 2, "the machines, and the cell on them");
      await eventually("gc to delete the abandoned machines", 60, async () => {
        await cli(["gc", "--run", lastRun], { seconds: 300 });
        return lines().length === 4 ? true : undefined;
      });
      assert.deepEqual(lines(), allEvents);
      assert.deepEqual(await ofRun(), []);
    });
  });

  it("reports a missing `hostsFrom` stack before starting anything", async () => {
    const text = `apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { mesos: { version: "1.11.0", image: apache }, target: { kind: ssh, hostsFrom: no-such-pool } }\n`;
    const up = await cli(["up", scratch.file("cluster.yaml", text)]);
    assert.equal(up.code, 3, up.stderr);
    assert.match(up.stderr, /has no stack no-such-pool in the (local )?backend.* to take hosts from/);
  });
});
