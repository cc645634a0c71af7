import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../../core/images/debian-base";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { deployedPlan } from "../../core/inventory/deployed";
import type { CellResult } from "../../automation/report/run-report";
import { readRunReport } from "../../automation/runs/results/run-folder";
import { docker } from "../../core/engine/docker";
import { serviceAddress } from "../../core/model/service-addresses";
import { inOrder } from "../helpers/in-order";
import { until } from "../helpers/until";
import { AgentCluster } from "../helpers/agent-cluster";
import { derived, derivedContext, derivedDeb, derivedTree, packDeb } from "../helpers/derived-candidate";
import { cli, quietOptions, Scratch, succeeds, uniqueName, type Ended } from "../helpers/harness";
import { SteadyFramework } from "../helpers/steady-framework";
import { needsClusters } from "../helpers/needs";

needsClusters(2).describe("a package and an install tree, derived from real Mesos 1.11.0", function () {
  this.timeout(1_200_000);
  const scratch = new Scratch();
  const repository = `mesos-matrix-test/${uniqueName("builds")}`;
  const reference = `${repository}:${derived.tag}`;
  const custom = { version: derived.tag, image: { custom: { repository, tag: derived.tag } } };
  const steady = ["node", path.join(__dirname, "../fixtures/programs/steady-main.js")];
  /** The images that were built from this run's files. */
  const built = new Set<string>();
  let deb = "";

  before(async () => {
    await docker(["build", "--quiet", "--tag", reference, await derivedContext(scratch)], { timeout: 300 });
    deb = await derivedDeb(reference, scratch);
  });
  after(async () => {
    // A carried build is known by its id, and has a tag for each run that has built the same files.
    for (const image of [...built, reference])
      await docker(["rmi", "--force", image], { ignoreError: /no such image/i });
    scratch[Symbol.dispose]();
  });

  const run = async (
    mesos: readonly unknown[],
    test: object,
    cluster = {},
  ): Promise<Ended & { folder: string; cells: readonly CellResult[] }> => {
    const name = uniqueName("vote");
    const matrix = {
      ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix" },
      ...{ cluster: { mesos: { image: "apache" }, timings: "fast", ...cluster }, axes: { mesos }, test },
    };
    const out = scratch.at(name);
    const file = scratch.file(`${name}.yaml`, JSON.stringify(matrix));
    const ended = await cli(["run", file, "--out", out], { seconds: 900 });
    const folder = path.dirname(globSync(`${out}/*/report.json`)[0] ?? assert.fail(ended.stderr));
    const { cells } = readRunReport(folder);
    for (const image of cells.flatMap(({ images }) => images))
      if (/^mesos-matrix\/(?:deb|install-tree):/.test(image.reference)) built.add(image.reference);
    return { ...ended, folder, cells };
  };
  const stepsOf = ({ events }: CellResult): string[] =>
    events.flatMap(({ source, text }) => (source === "upgrade" ? text : []));

  /** Writes a tree whose master and agent exit at once. */
  const brokenTree = (name: string): string => {
    for (const program of ["mesos-master", "mesos-agent"])
      scratch.program(`${name}/usr/sbin/${program}`, "#!/bin/sh\necho out of order >&2\nexit 1\n");
    return scratch.at(name);
  };

  it("each run the sample framework as a candidate, and the reply says so", async () => {
    const base = (await apacheImage("1.11.0", quietOptions)).reference;
    const installTree = { folder: await derivedTree(reference, scratch), base };
    const { code, stdout, stderr, folder } = await run(
      [
        { version: "1.12.0-rc1", image: { deb: path.basename(deb) } },
        { version: "1.12.0-rc2", image: { installTree } },
      ],
      { command: ["node", "examples/node-framework/main.js"] },
    );
    assert.equal(code, 0, stdout + stderr);
    const reply = readFileSync(path.join(folder, "reply.txt"), "utf8");
    for (const line of [
      /^ {2}passed {2}mesos=1\.12\.0-rc1 .*\n {2}passed {2}mesos=1\.12\.0-rc2 /m,
      new RegExp(`^Mesos: +version 1\\.12\\.0, commit\\s+${derived.commit}$`, "m"),
      /^Test: +node examples\/node-framework\/main\.js$/m,
      /^Cluster: +1 master, 1 agent and 1 ZooKeeper server /m,
      /^System: .*Linux/m,
    ])
      assert.match(reply, line);
    assert.equal((await cli(["report", folder, "--format", "reply"])).stdout, reply);
  });

  it("takes over a checkpointing framework's task in an upgrade from 1.11.0", async () => {
    const to = { version: derived.tag, image: { deb: path.basename(deb) } };
    const { code, stdout, stderr, folder, cells } = await run(["1.11.0"], {
      command: steady,
      upgrade: { to },
    });
    assert.equal(code, 0, stdout + stderr);
    assert.doesNotMatch(stderr, /ends the tasks/);
    const [cell] = cells;
    assert.deepEqual(stepsOf(cell!), [
      "master-1 becomes Mesos 1.12.0-rc1, its container stays",
      "agent-1 becomes Mesos 1.12.0-rc1, its container stays",
      "every node is Mesos 1.12.0-rc1",
    ]);
    const later = cell!.builds?.filter(({ upgraded }) => upgraded) ?? [];
    for (const { image } of later) built.add(image);
    assert.deepEqual(
      later.map(({ commit }) => commit),
      [derived.commit, derived.commit],
    );
    const states = readFileSync(path.join(folder, cell!.name, "test.log"), "utf8").match(/TASK_\w+/g) ?? [];
    assert.deepEqual([...new Set(states)], ["TASK_STARTING", "TASK_RUNNING"]);
    const reply = readFileSync(path.join(folder, "reply.txt"), "utf8").replace(/\s+/g, " ");
    assert.match(
      reply,
      new RegExp(`upgraded to 1\\.12\\.0, commit ${derived.commit}.* Not Mesos: .*executors`),
    );
  });

  it("is named before a cluster starts if it cannot be used", async () => {
    const empty = scratch.at("empty");
    const foreign = brokenTree("foreign");
    // A program that was linked against a library of another system.
    const library = scratch.file("libother.c", "int other(void) { return 0; }");
    execFileSync("gcc", ["-shared", "-Wl,-soname,libother.so.9", "-o", `${library}.so`, library]);
    const main = scratch.file("main.c", "int other(void); int main(void) { return other(); }");
    execFileSync("gcc", ["-o", `${foreign}/usr/sbin/mesos-master`, main, `${library}.so`]);
    const cases: [string, RegExp][] = [
      [
        packDeb(brokenTree("arm"), { Architecture: "arm64" }),
        /built for arm64, but the containers run on amd64/,
      ],
      [
        packDeb(foreign),
        /is not for Debian.*: mesos-master needs libother\.so\.9\n\s*write deb: \{ file, base \}/,
      ],
      [packDeb(empty, { Package: "mesos-doc" }), /\(mesos-doc 1\.12\.0~rc1\) has no mesos-master/],
      [
        packDeb(brokenTree("needy"), { Depends: "libc6 (>= 9.9), libevent-openssl-2.1-7t64, python3" }),
        /depends on libc6 \(>= 9\.9\), libevent-openssl-2\.1-7t64, which cannot be had on Debian/,
      ],
      [scratch.file("mesos.rpm", "not an archive"), /mesos\.rpm is not a Debian package/],
      [scratch.at("absent.deb"), /there is no file .*absent\.deb/],
    ];
    const values = cases.map(([file], i) => ({ version: `1.12.0-rc${i + 1}`, image: { deb: file } }));
    const { code, cells } = await run(values, { command: ["true"] });
    assert.equal(code, 3);
    cases.forEach(([, message], i) => assert.match(cells[i]!.reason, message));
    assert.deepEqual(
      cells.flatMap(({ phases }) => phases.filter(({ phase }) => phase === "create")),
      [],
    );
  });

  it("ends the tasks in an upgrade to another image, after a warning @soak", async () => {
    const { code, stdout, stderr, folder, cells } = await run(["1.11.0"], {
      command: [...steady, "--latecomer"],
      upgrade: { to: custom },
    });
    assert.equal(code, 0, stdout + stderr);
    assert.match(stderr, /test\.upgrade to 1\.12\.0-rc1 replaces agent-1, which ends the tasks there/);
    assert.deepEqual(stepsOf(cells[0]!), [
      "master-1 becomes Mesos 1.12.0-rc1 in a new container",
      "agent-1 becomes Mesos 1.12.0-rc1 in a new container",
      "every node is Mesos 1.12.0-rc1",
    ]);
    const record = readFileSync(path.join(folder, cells[0]!.name, "exchange.jsonl"), "utf8");
    const subscriptions = record.match(/"type":"SUBSCRIBED".*"version":"1\.12\.0"/g) ?? [];
    assert.notEqual(subscriptions.length, 0, record);
    // The first framework may be back before the capture has joined the new container. The record must then say so.
    if (subscriptions.length === 1)
      assert.match(record, /^(?!.*"minor":true).*master-1 was not recorded for a moment after its restart/m);
  });

  describe("as the target of upgrade --to, with three masters @soak", function () {
    inOrder(this);
    const cluster = new AgentCluster();
    const keys = { masters: { count: 3 }, agents: [{ resources: "cpus:1;mem:512" }], timings: "fast" };
    let framework: SteadyFramework | undefined;
    let original: string[] = [];
    let agentId = "";

    const nodes = async () =>
      (await deployedPlan(cluster.name)).containers.filter(({ role }) => role !== "zookeeper");
    const inspect = async (format: string): Promise<string[]> =>
      (await docker(["inspect", "--format", format, ...(await nodes()).map(({ name }) => name)]))
        .trim()
        .split("\n");
    const get = async <T>(address: string, url: string): Promise<T> =>
      (await (await fetch(`http://${address}${url}`)).json()) as T;
    const versions = async (): Promise<string[]> =>
      Promise.all(
        (await nodes()).map(
          async (one) => (await get<{ version: string }>(serviceAddress(one), "/version")).version,
        ),
      );
    /** The ids of the agents in the leader's registry. */
    const registered = async (): Promise<string> => {
      const { slaves } = await get<{ slaves: { id: string }[] }>(
        serviceAddress((await nodes())[0]!),
        "/slaves",
      );
      return slaves.map(({ id }) => id).join();
    };
    const upgrade = (to: unknown, ...options: string[]): Promise<Ended> =>
      cli(["upgrade", cluster.name, "--to", typeof to === "string" ? to : JSON.stringify(to), ...options], {
        seconds: 900,
      });
    const all = (version: string): string[] => Array.from({ length: 4 }, () => version);

    before(async () => {
      await succeeds(cluster.up(keys));
      const masters = (await nodes()).filter(({ role }) => role === "master").map(serviceAddress);
      framework = new SteadyFramework(masters, 1, 1);
      await until("the task runs", () => framework?.now("TASK_RUNNING")[0], 120);
      original = await inspect("{{.Id}}");
      agentId = await registered();
    });
    after(async () => {
      await framework?.[Symbol.asyncDispose]();
      await cluster[Symbol.asyncDispose]();
    });

    it("is rolled back inside its container if it does not start", async () => {
      const { code, stderr } = await upgrade({
        version: derived.tag,
        image: { installTree: brokenTree("broken") },
      });
      assert.equal(code, 4, stderr);
      assert.match(stderr, /the change was rolled back[^]*out of order/);
      await succeeds(cluster.up(keys));
      assert.deepEqual([await versions(), await inspect("{{.Id}}")], [all("1.11.0"), original]);
    });

    it("keeps every container and the task, and leaves nothing to change for a file that names it", async () => {
      const mesos = { version: derived.tag, image: { deb } };
      await succeeds(upgrade({ ...mesos, image: { deb: path.relative(".", deb) } }));
      assert.deepEqual(await versions(), all("1.12.0"));
      const pid = (): Promise<string> =>
        docker(["exec", `${cluster.name}-agent-1`, "cat", "/run/mesos-keeper/process"]);
      const before = await pid();
      await succeeds(cluster.up({ ...keys, mesos }));
      assert.deepEqual([await inspect("{{.Id}}"), await pid()], [original, before]);
      assert.deepEqual(framework?.now("TASK_RUNNING"), ["task-1"]);
    });

    it("runs in a container that is created anew, and can go back to 1.11.0 in place", async () => {
      await docker(["rm", "--force", `${cluster.name}-master-2`]);
      await succeeds(cluster.up({ ...keys, mesos: { version: derived.tag, image: { deb } } }));
      assert.deepEqual(await versions(), all("1.12.0"));
      original = await inspect("{{.Id}}");
      await succeeds(cluster.up(keys));
      assert.deepEqual([await versions(), await inspect("{{.Id}}")], [all("1.11.0"), original]);
      assert.deepEqual(framework?.now("TASK_RUNNING"), ["task-1"]);
    });

    it("gets the old image back if it does not start in a new container, and no other node is touched", async () => {
      const installTree = { folder: brokenTree("broken"), base: localBase };
      const { code, stderr } = await upgrade({ version: derived.tag, image: { installTree } }, "--yes");
      assert.equal(code, 4, stderr);
      assert.match(
        stderr,
        /master-\d did not become ready with Mesos 1\.12\.0-rc1, so the change was rolled back/,
      );
      assert.deepEqual(await versions(), all("1.11.0"));
      assert.equal((await inspect("{{.Id}}")).filter((id) => !original.includes(id)).length, 1);
      assert.deepEqual(framework?.now("TASK_RUNNING"), ["task-1"]);
    });

    it("says first that another image ends the tasks, and then replaces one master at a time", async () => {
      const stdout = await succeeds(upgrade(custom, "--plan"));
      assert.match(
        stdout,
        /(?:master-\d gets a new container.*\n.*){3}agent-1 gets a new container, and its tasks end/,
      );
      assert.doesNotMatch(stdout, /at the same time|quorum/);
      assert.equal((await upgrade(custom)).code, 2);
      const masters = (await nodes()).filter(({ role }) => role === "master").map(serviceAddress);
      const upgrading = upgrade(custom, "--yes");
      let isOver = false;
      let fewest = 3;
      void upgrading.finally(() => (isOver = true));
      const answers = (address: string): Promise<boolean> =>
        fetch(`http://${address}/health`, { signal: AbortSignal.timeout(3000) }).then(
          ({ ok }) => ok,
          () => false,
        );
      await until(
        "the upgrade is over",
        async () => {
          fewest = Math.min(fewest, (await Promise.all(masters.map(answers))).filter(Boolean).length);
          return isOver || undefined;
        },
        900,
      );
      await succeeds(upgrading);
      assert.deepEqual([await versions(), await registered()], [all("1.12.0"), agentId]);
      assert.ok(fewest >= 2, `only ${fewest} masters answered at one time`);
    });
  });
});
