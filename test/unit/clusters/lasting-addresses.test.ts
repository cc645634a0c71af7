import assert from "node:assert/strict";
import { createServer } from "node:net";
import * as wait from "../../../core/base/wait";
import { type ChangeOptions, planChange } from "../../../core/change/change";
import { movedPortsWarning } from "../../../core/change/drift";
import * as health from "../../../core/checks/stopped-nodes";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { LABEL } from "../../../core/model/labels";
import { leaderProxyOf } from "../../../core/model/node-settings";
import type { ClusterPlan } from "../../../core/model/plan";
import { hasFixedPorts, isPinned } from "../../../core/placement/fixed-ports";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { reserve } from "../../../core/system/reservation";
import { rowsOf } from "../../../core/update/rows/rows";
import { listen } from "../../helpers/free-port";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { specOf } from "../plan/edits";
import { deployedWith, onHosts, ownership, requestOf } from "../plan/requests";

describe("the addresses of a lasting cluster", () => {
  const machine = useFakeMachine("test");
  let said: string[] = [];
  const change = (settings: object, before?: ClusterPlan, options: Partial<ChangeOptions> = {}) =>
    planChange(specOf(settings), {
      deployed: before && deployedWith(before),
      ownership,
      images: unresolvedInputs({ ...specOf(settings), leaderAddress: true }).images,
      onProgress: (line) => said.push(line),
      signal: undefined,
      ...options,
    });
  const planned = async (...args: Parameters<typeof change>): Promise<ClusterPlan> =>
    (await change(...args)).after.plan;
  const portsOf = ({ containers }: ClusterPlan): Record<string, number | undefined> =>
    Object.fromEntries(containers.flatMap(({ key, publish }) => publish.map(({ at }) => [key, at])));
  const touched = ({ diff }: ClusterChange): string[] =>
    diff.operations.flatMap(({ kind, key, operation }) =>
      kind === "container" ? `${operation} ${key}` : [],
    );
  const container = (key: string) => machine.engines.local!.find(({ name }) => name === `test-${key}`)!;

  async function deploy(settings: object, options: Partial<ChangeOptions> = {}): Promise<ClusterPlan> {
    const plan = await planned(settings, undefined, options);
    machine.deploy(plan);
    for (const { key, publish } of plan.containers)
      container(key).pins = Object.fromEntries(publish.map(({ port, at = 0 }) => [port, at]));
    for (const node of plan.readiness.nodes)
      await machine.serve(node, () => ({ "master/elected": 1, version: "1.11.0" }));
    return plan;
  }

  /** Occupies a port as another program would. */
  async function take(port: number | undefined): Promise<AsyncDisposable> {
    const server = createServer();
    await listen(server, "127.0.0.1", port);
    return server;
  }

  const one = { agents: [{ count: 1 }] };
  const edited = { agents: [{ count: 1, env: { RACK: "b" } }] };
  const warm = { ownership: { ...ownership, id: "0123456789abcdef" } };

  beforeEach(() => {
    said = [];
    machine.hasImages = true;
    replace(wait, "waitUntil", async (read) => ({ value: await read() }));
  });

  describe("have ports that", () => {
    it("are the same in a preview and its update, and differ from --fixed-ports", async () => {
      const plan = await planned(one);
      const ports = Object.values(portsOf(plan));
      assert.deepEqual([ports.map(isPinned), new Set(ports).size], [[true, true], 2]);
      assert.deepEqual(portsOf(await planned(one)), portsOf(plan));
      assert.ok(!hasFixedPorts(plan));
      assert.deepEqual(
        Object.values(portsOf(await planned(one, undefined, { fixedPorts: true }))),
        [5050, 5051],
      );
    });

    it("a cell or a warm cluster leaves to Docker", async () => {
      for (const options of [{ ownership: { ...ownership, owner: "a process" } }, warm])
        assert.deepEqual(Object.values(portsOf(await planned(one, undefined, options))), [
          undefined,
          undefined,
        ]);
    });

    it("avoid another program, a cluster that is starting, and one that is stopped", async () => {
      const { "master-1": first = 0, "agent-1": second = 0 } = portsOf(await planned(one));
      await using _ = await take(first);
      machine.add("other", { state: "exited", labels: { [LABEL.creator]: "jane" }, pins: { 5050: second } });
      const starting = [1, 2]
        .map((n) => second + n)
        .filter((n) => reserve("ports-local", `${n}`, "starting"));
      const ports = Object.values(portsOf(await planned(one)));
      assert.ok(new Set(ports).isDisjointFrom(new Set([first, second, ...starting])), ports.join());
    });

    it("stay when a node is replaced or another is added", async () => {
      const before = await deploy(one);
      await using _ = await take(portsOf(before)["master-1"]);
      const update = await change({ agents: [{ count: 2, env: { RACK: "b" } }] }, before);
      const { "agent-2": added, ...others } = portsOf(update.after.plan);
      assert.deepEqual(touched(update), ["replace agent-1", "create agent-2"]);
      assert.deepEqual(others, portsOf(before));
      assert.ok(isPinned(added) && !Object.values(others).includes(added));
    });

    it("stay on a machine that has none of the containers, unless they are taken there", async () => {
      const before = await planned(one);
      await using _ = await take(portsOf(before)["master-1"]);
      const after = portsOf(await planned(one, before));
      assert.notEqual(after["master-1"], portsOf(before)["master-1"]);
      assert.equal(after["agent-1"], portsOf(before)["agent-1"]);
    });

    it("move only if another program has taken one while its node was down", async () => {
      const before = await deploy(one);
      const port = portsOf(before)["agent-1"];
      container("agent-1").state = "exited";
      assert.deepEqual(portsOf(await planned(one, before)), portsOf(before));
      await using _ = await take(port);
      assert.deepEqual(touched(await change(one, before)), ["replace agent-1"]);
      assert.ok(
        said.includes(`agent-1 gets a new port, because another program has taken 127.0.0.1:${port}`),
      );
    });

    it("move if an engine elsewhere has refused one, or has given it to another container", async () => {
      const before = await deploy(one);
      const port = portsOf(before)["agent-1"]!;
      const movesAfter = async (error: string): Promise<boolean> => {
        Object.assign(container("agent-1"), { state: "created", error });
        return portsOf(await planned(one, before))["agent-1"] !== port;
      };
      assert.ok(await movesAfter(`listen tcp4 127.0.0.1:${port}: bind: address already in use`));
      assert.ok(!(await movesAfter("no space left")));
      machine.add("other", { labels: { [LABEL.creator]: "jane" }, pins: { 5050: port } });
      assert.ok(await movesAfter(""));
    });

    it("an older container gets only when it is replaced anyway", async () => {
      const before = await deploy(one, warm);
      const options = { ownership: { ...warm.ownership, creator: "jane" } };
      const labelled = (plan: ClusterPlan): ClusterPlan => ({
        ...plan,
        labels: { ...plan.labels, [LABEL.creator]: "jane" },
        containers: plan.containers.map((c) => ({ ...c, labels: { ...c.labels, [LABEL.creator]: "jane" } })),
      });
      assert.deepEqual(touched(await change(one, labelled(before), options)), []);
      const update = await change(edited, labelled(before), options);
      assert.deepEqual(touched(update), ["replace agent-1"]);
      assert.deepEqual(Object.values(portsOf(update.after.plan)).map(isPinned), [false, true]);
    });

    it("an older container loses in a restart, which a program warns of", async () => {
      const update = await change(one, await deploy(one, warm), warm);
      const stored = new Map([
        ["master-1", [1]],
        ["agent-1", Object.values(container("agent-1").ports!)],
      ]);
      assert.match(
        (await movedPortsWarning(update, stored)) ?? "",
        /^master-1 of test restarted.*\n.*--refresh/,
      );
    });

    it("are read from the containers if the stack has lost its plan", async () => {
      await deploy(one);
      container("master-1").pins = { 5050: 23_456 };
      container("agent-1").pins = { 5051: 0 };
      assert.deepEqual(portsOf(await planned(one)), { "master-1": 23_456, "agent-1": undefined });
    });
  });

  describe("include a proxy for leaderUrl", () => {
    const three = { ...one, masters: { count: 3 } };
    const program = { isOfProgram: true };

    it("only in a program with several masters that has not turned it off", async () => {
      const plans = [
        await planned(three, undefined, program),
        await planned(three),
        await planned(one, undefined, program),
        await planned({ ...three, leaderAddress: false }, undefined, program),
      ];
      assert.deepEqual(
        plans.map((plan) => leaderProxyOf(plan) !== undefined),
        [true, false, false, false],
      );
    });

    it("which leaves the name leader.mesos to others", async () => {
      const plan = await planned({ ...onHosts(1, 2, 3) }, undefined, program);
      assert.equal(leaderProxyOf(plan)?.hostname, "leader.proxy");
      assert.ok(plan.containers.every(({ extraHosts = {} }) => !("leader.mesos" in extraHosts)));
    });

    it("which comes with further masters, and replaces no container, even with TLS", async () => {
      // The fake nodes speak no TLS.
      replace(health, "failingNodes", () => Promise.resolve(new Set<string>()));
      const rest = { tls: true, containers: { db: { image: "db:1" } } };
      const update = await change({ ...three, ...rest }, await deploy({ ...one, ...rest }, program), program);
      assert.deepEqual(touched(update), ["create master-2", "create master-3", "create leader.mesos"]);
      assert.equal(rowsOf(update.diff.changes).length, 1);
    });

    it("which a running cluster uses only after an edit that adds it", async () => {
      const uses = async (old: object, now: object): Promise<boolean | undefined> =>
        requestOf(now, { ...program, deployed: deployedWith(await planned(old)) }).spec.proxiesLeaderUrl;
      const asked = { ...three, leaderAddress: true };
      assert.deepEqual(
        [await uses(three, three), await uses(asked, asked), await uses(three, asked)],
        [false, false, true],
      );
    });
  });
});
