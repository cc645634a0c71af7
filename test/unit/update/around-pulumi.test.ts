// relocation.test.ts checks the decisions. This checks that the steps before and after Pulumi carry them out.
import assert from "node:assert/strict";
import { beginUpdate, repairCluster, settleNodes } from "../../../core/change/apply";
import { downWarning } from "../../../core/change/drift";
import { removeOrphanedContainers } from "../../../core/change/forgotten-processes";
import { reconcile } from "../../../core/inventory/reconcile";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { LABEL } from "../../../core/model/labels";
import { preparedCluster } from "../../helpers/prepared-cluster";
import type { ClusterPlan } from "../../../core/model/plan";
import { clusterSpec, image, planInputs } from "../fixtures";
import { useFakeMachine } from "../fake/machine";
import { specOf } from "../plan/edits";

const images = { ...planInputs().images, "agents[0]": { ...image("agent"), keeper: true } } as const;
const prepared = preparedCluster(clusterSpec({ name: "c", readyTimeout: 0 }), planInputs(1, { images }));
const { plan } = prepared;
const agents = plan.readiness.nodes.filter(({ role }) => role === "agent");
const crashed = { state: "exited", exitCode: 1 };
const quiet = { onProgress: (): void => undefined, signal: new AbortController().signal };

function changeWith(
  after: object = {},
  operations: readonly object[] = [],
  applied: ClusterPlan = plan,
): ClusterChange {
  const before = {
    ...reconcile(undefined, undefined),
    plan: applied,
    applied,
    ownership: prepared.ownership,
  };
  return {
    before,
    after: { ...prepared, ...after },
    diff: { operations, changes: [] },
  } as unknown as ClusterChange;
}

function withVersion(version: string): ClusterPlan {
  const nodes = plan.readiness.nodes.map((node) => ({ ...node, version }));
  return { ...plan, readiness: { ...plan.readiness, nodes } };
}

describe("on a cluster with a leading master,", () => {
  const machine = useFakeMachine();
  /** The master's list of agents, and the ids that it was told are gone. */
  let listed: object;
  let gone: string[];

  beforeEach(async () => {
    listed = {
      slaves: agents.map(({ key, address, port }) => ({
        id: key,
        pid: `slave(1)@${address}:${port}`,
        active: true,
      })),
    };
    gone = [];
    await machine.serve(
      plan.readiness.nodes.find(({ role }) => role === "master")!,
      (url, body) => {
        gone.push(...(/"agent_id":\{"value":"(.*?)"/.exec(body)?.slice(1) ?? []));
        const leader = {
          "master/elected": 1,
          version: "1.11.0",
          minimum_capabilities: [{ capability: "QUOTA_V2" }],
        };
        return url === "/slaves" ? listed : leader;
      },
    );
    for (const { container } of agents) machine.add(container);
  });

  /** Makes the master wait for an agent, as it does after a failover. */
  function awaitAgent(id: string, hostname: string): void {
    listed = { recovered_slaves: [{ id, hostname, port: 5051 }] };
  }

  describe("the start of an update", () => {
    const begin = async (change: ClusterChange, isRetry = false): Promise<void> => {
      await repairCluster(change, { ...quiet, isRetry });
      await beginUpdate(change, { ...quiet, isRetry });
    };
    const starts = (): string[] => machine.changes.filter((call) => !call.startsWith("docker run"));

    it("marks an agent that has lost its disk as gone, and no other", async () => {
      await begin(changeWith({ lost: ["agent-2"] }));
      assert.deepEqual([gone, machine.changes], [["agent-2"], []]);
    });

    it("restarts a leader that would still wait for that agent", async () => {
      awaitAgent("old", agents[1]!.address);
      await begin(changeWith({ lost: ["agent-2"] }));
      assert.deepEqual([gone, machine.changes], [["old"], ["docker restart -t 1 c-master-1"]]);
    });

    for (const isRetry of [false, true])
      it(`starts a stopped node ${isRetry ? "in a retry" : "first"}`, async () => {
        machine.add("c-agent-1", crashed);
        await begin(changeWith(), isRetry);
        assert.deepEqual([gone, starts()], [[], ["docker start c-agent-1"]]);
      });

    describe("that removes an agent", () => {
      const without = <T extends { key: string }>(all: readonly T[]): T[] =>
        all.filter(({ key }) => key !== "agent-2");
      const readiness = { ...plan.readiness, nodes: without(plan.readiness.nodes) };
      const smaller = { plan: { ...plan, containers: without(plan.containers), readiness } };
      beforeEach(() => {
        machine.add("c-agent-2", { labels: { [LABEL.role]: "agent" } });
        machine.add("c-agent-2-work-0a1b", { kind: "volume" });
      });

      it("stops it, makes it forget its id, and marks it as gone", async () => {
        await begin(changeWith(smaller));
        assert.match(
          machine.changes.join("\n"),
          /^docker stop c-agent-2\n.* c-agent-2-work.* rm -f meta\/slaves\/latest$/,
        );
        assert.deepEqual(gone, ["agent-2"]);
      });

      it("asks it to unregister if the master is too old to mark it", async () => {
        await begin(changeWith(smaller, [], withVersion("1.4.3")));
        assert.deepEqual(starts(), ["docker kill --signal USR1 c-agent-2", "docker stop c-agent-2"]);
      });
    });

    it("stops a container that it deletes, but not one of another stack", async () => {
      machine.add("c-master-9");
      machine.add("c-master-8", { labels: { [LABEL.id]: "ffffffff" } });
      await begin(changeWith({}, [{ kind: "container", key: "master-9", operation: "delete" }]));
      assert.deepEqual(starts(), ["docker stop -t 10 c-master-9"]);
    });

    it("takes surplus ZooKeeper servers out of the ensemble before it stops them, the leader last", async () => {
      for (const n of [8, 9]) machine.add(`c-zookeeper-${n}`, { labels: { [LABEL.role]: "zookeeper" } });
      machine.on(/^docker exec c-zookeeper-8 .*echo leads/s, { stdout: "leads\n" });
      await begin(changeWith({}, [{ kind: "container", key: "zookeeper-9", operation: "delete" }]));
      assert.deepEqual(
        starts()
          .filter((call) => !call.includes("leads"))
          .map((call) => call.replace(/ sh -c .* leave .*/, " leave")),
        [
          "docker exec c-zookeeper-9 leave",
          "docker exec c-zookeeper-8 leave",
          "docker stop -t 10 c-zookeeper-8 c-zookeeper-9",
        ],
      );
    });

    for (const [from, to, deletes] of [
      ["1.7.3", "1.8.1", true],
      ["1.4.3", "1.7.3", false],
      ["1.8.1", "1.11.0", false],
    ] as const)
      it(`${deletes ? "deletes" : "keeps"} a newer agent's list of volumes if ${from} becomes ${to}`, async () => {
        machine.add("c-agent-1", { labels: { [LABEL.role]: "agent" } });
        machine.add("c-agent-1-work-0a1b", { kind: "volume" });
        await begin(changeWith({ plan: withVersion(to) }, [], withVersion(from)));
        assert.equal(/rm -f \S+resources_and_operations\.state/.test(machine.changes.join()), deletes);
      });

    it("gives a new id to an agent that a master keeps shutting down in its running container", async () => {
      const refused =
        "Agent asked to shut down by master@192.0.2.1:5050 because 'Agent has been marked gone'";
      listed = { slaves: (listed as { slaves: object[] }).slaves.slice(1) };
      machine.add("c-agent-1", {
        log: [refused, "Registered with master master@192.0.2.1:5050; given agent ID S2"],
      });
      await begin(changeWith(), true);
      assert.deepEqual(starts(), []);
      machine.add("c-agent-1", { log: [refused] });
      await begin(changeWith(), true);
      assert.deepEqual(starts(), ["docker stop -t 1 c-agent-1", "docker start c-agent-1"]);
    });

    it("gives a new id only to a stopped agent whose log shows that its own is useless", async () => {
      machine.add("c-agent-1", { ...crashed, log: ["Failed to perform recovery: Detected duplicate pid 7"] });
      // It exits again at once.
      machine.on(/^docker start/, {});
      await begin(changeWith(), true);
      assert.deepEqual(starts(), [
        "docker start c-agent-1",
        "docker stop -t 1 c-agent-1",
        "docker start c-agent-1",
      ]);
      assert.match(
        machine.changes.at(-2) ?? "",
        /--volumes-from c-agent-1 --entrypoint rm image-of-c-agent-1 -f \/\S+\/latest$/,
      );
    });

    it("gives a new id, once, to an agent that is refused only a while after its start", async () => {
      listed = { slaves: [] };
      const agent = machine.add("c-agent-1", crashed);
      machine.on(/^docker logs .*c-agent-1/, () => {
        if (agent.log !== undefined) return undefined;
        agent.log = ["Failed to perform recovery: Detected duplicate pid 7"];
        return {};
      });
      await begin(changeWith(), true);
      assert.deepEqual(starts().slice(1), ["docker stop -t 1 c-agent-1", "docker start c-agent-1"]);
    });

    it("refuses a downgrade that the registry forbids before it replaces a container", async () => {
      const containers = plan.containers.map((one) => ({
        ...one,
        argv: [...one.argv, "--quiet"],
        madeWith: { argv: one.argv },
      }));
      const older = { plan: { ...withVersion("1.7.3"), containers } };
      const change = changeWith(older, [{ kind: "container", operation: "replace", key: "db" }]);
      await assert.rejects(begin(change), /not changed: masters of Mesos 1\.7\.3 would refuse/);
      assert.deepEqual(machine.changes, []);
    });

    describe("that replaces a container with an anonymous volume", () => {
      const anonymous = "a".repeat(64);
      const spec = specOf({ containers: { db: { image: "postgres:16" } } });
      const db = { ...image("db"), volumes: ["/data"] };
      const inputs = planInputs(1, { images: { ...images, "containers.db": db } });
      const withDb = preparedCluster({ ...prepared.spec, containers: spec.containers! }, inputs).plan;
      const { name: volume } = withDb.volumes.at(-1)!;
      const update = (operation: string): Promise<void> =>
        begin(changeWith({ plan: withDb }, [{ kind: "container", key: "db", operation }]));
      beforeEach(() => {
        const mounts = ["/data", "/other"].map((Destination) => ({ Destination, Name: anonymous }));
        machine.add("c-db", { mounts });
        machine.add(volume, { kind: "volume", labels: { left: "by a failed copy" } });
      });

      it("stops it, and copies the volume's contents to the top of an empty one", async () => {
        await update("replace");
        const [stop, , , , copy, ...more] = machine.changes;
        assert.deepEqual([stop, more], ["docker stop --time 2 c-db", []]);
        const mounts = `--volume ${anonymous}:/copy/from:ro --volume ${volume}:/copy/to`;
        assert.equal(
          copy?.replace(/.* --user/, "--user"),
          `--user 0 --network none ${mounts} --entrypoint cp image-of-c-master-1 -a /copy/from/. /copy/to`,
        );
        const { labels } = machine.engines.local!.find(({ name }) => name === volume)!;
        assert.deepEqual(labels, { ...withDb.labels, [LABEL.role]: "user" });
      });

      it("starts it again, and ends, if the copy fails", async () => {
        machine.fail(/--entrypoint cp/, "no space left");
        await assert.rejects(update("replace"), /db was not replaced, because its \/data .*no space left/);
        assert.equal(machine.changes.at(-1), "docker start c-db");
      });

      it("copies nothing if the container stays after all", async () => {
        await update("update");
        assert.deepEqual(machine.changes, []);
      });
    });

    it("kills what still runs in a stopped node", async () => {
      machine.add("c-agent-1", crashed);
      await begin(changeWith());
      assert.match(machine.changes.join(), /^docker run --rm --user 0 --network none --pid host /);
    });

    it("touches no node if the network moves to another subnet", async () => {
      const old = { ...plan, network: { ...plan.network!, subnet: "10.1.0.0/20" } };
      await begin(changeWith({ lost: ["agent-2"] }, [], old));
      assert.deepEqual(gone, []);
    });
  });

  describe("the end of an update", () => {
    const settle = (change: ClusterChange): Promise<unknown> =>
      settleNodes(change, { ...quiet, isRetry: false });
    const replaced = [{ kind: "container", operation: "replace", key: "agent-1" }];

    it("leaves a recreated agent alone if no old pid has misled it", async () => {
      await settle(changeWith({}, replaced));
      assert.deepEqual(machine.changes, []);
    });

    it("restarts Mesos on a recreated agent that was misled, and then requires the cluster to be ready", async () => {
      machine.add("c-agent-1", { log: ["Killing un-reregistered executor 'web'"] });
      await assert.rejects(settle(changeWith({}, replaced)), /c is not ready/);
      assert.match(
        machine.changes.join(),
        /^docker exec c-agent-1 .*forked\.pid.*,docker exec c-agent-1 \S+ --use[^,]*$/,
      );
    });

    it("marks an agent at its former address as gone, and requires a restarted leader to be ready", async () => {
      const nodes = plan.readiness.nodes.map((node) =>
        node === agents[0] ? { ...node, address: "192.0.2.1" } : node,
      );
      awaitAgent("old", "192.0.2.1");
      const change = changeWith({}, [], { ...plan, readiness: { ...plan.readiness, nodes } });
      await assert.rejects(settle(change), /c is not ready/);
      assert.deepEqual([gone, machine.changes], [["old"], ["docker restart -t 1 c-master-1"]]);
    });

    it("marks an agent's old id as gone only once it has returned with a new one", async () => {
      const old = { id: "old", hostname: agents[0]!.address, port: 5051 };
      const { slaves } = listed as { slaves: object[] };
      listed = { slaves: slaves.slice(1), recovered_slaves: [old] };
      await settle(changeWith());
      assert.deepEqual(gone, []);
      listed = { slaves, recovered_slaves: [old] };
      await assert.rejects(settle(changeWith()), /c is not ready/);
      assert.deepEqual(gone, ["old"]);
    });
  });

  describe("a program's update warns", () => {
    it("of a missing node", async () => {
      assert.equal(
        await downWarning(changeWith(), []),
        "zookeeper-1 of c is down\ncreate it again with: pulumi up --refresh",
      );
    });

    it("of no missing node that Pulumi creates anew", async () => {
      assert.equal(await downWarning(changeWith(), ["zookeeper-1"]), undefined);
    });

    it("of no stopped node, because it starts those", async () => {
      for (const name of ["c-zookeeper-1", "c-agent-1"]) machine.add(name, crashed);
      assert.equal(await downWarning(changeWith(), []), undefined);
    });
  });

  describe("a failed update removes a container whose creation Pulumi has missed", () => {
    const id = "a".repeat(64);
    const conflict = `The container name "/c-agent-3" is already in use by container "${id}"`;

    for (const [what, labels, errors, removes] of [
      ["if it has the name that Pulumi wanted", {}, [conflict], true],
      ["unless it is another stack's", { [LABEL.id]: "ffffffff" }, [conflict], false],
      ["unless the error is another one", {}, ["no such image"], false],
    ] as const)
      it(what, async () => {
        machine.add(id, { labels });
        assert.equal(await removeOrphanedContainers(plan, errors), removes);
        assert.deepEqual(machine.changes, removes ? [`docker container rm --force ${id}`] : []);
      });
  });
});
