import assert from "node:assert/strict";
import { planUpdate } from "../../../core/update/plan-update";
import fc from "fast-check";
import { majorityOf } from "../../../core/mesos/majority";
import { changesBetween } from "../../../core/update/changes/changes";
import { planCluster } from "../../../core/plan/cluster";
import { asCreated, hasFixedEnsemble, withSurvivingContainers } from "../../../core/plan/living-containers";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import {
  actionsOf,
  commandBeforeIdle,
  type Choice,
  runningNodes,
  rolloutSteps,
} from "../../../core/readiness/rollout/rollout-steps";
import { agentGroup, clusterSpec, containerIn, samplePlan } from "../fixtures";

const apache = { kind: "apache" } as const;

function specOf(version: string, change: Partial<ClusterSpec> = {}): ClusterSpec {
  const spec = clusterSpec({ agents: [agentGroup({ count: 2, version, image: apache })], ...change });
  return { ...spec, masters: { ...spec.masters, count: 3, version, image: apache } };
}

describe("in-place upgrade planning", () => {
  const old = samplePlan(specOf("1.4.3"));
  const next = withSurvivingContainers(samplePlan(specOf("1.11.0")), old);

  it("records the new release in the plan without recreating any container", () => {
    for (const key of ["master-1", "master-3", "agent-1", "agent-2"]) {
      assert.deepEqual(asCreated(containerIn(next, key)), containerIn(old, key));
      assert.match(containerIn(next, key).labels["mesos-matrix.image"] ?? "", /1\.11\.0/);
    }
    const { operations } = changesBetween(old, next);
    assert.deepEqual(operations, [{ kind: "readiness", key: "ready", operation: "update" }]);
  });

  it("does not recreate the containers of agents that use the Docker containerizer", () => {
    const withDocker = (version: string): ClusterPlan => {
      const flags = { containerizers: "docker,mesos" };
      return samplePlan(specOf(version, { agents: [agentGroup({ version, image: apache, flags })] }));
    };
    const { operations } = changesBetween(
      withDocker("1.4.3"),
      withSurvivingContainers(withDocker("1.11.0"), withDocker("1.4.3")),
    );
    assert.deepEqual(operations, [{ kind: "readiness", key: "ready", operation: "update" }]);
  });

  it("says why a downgrade has no danger", () => {
    const newer = samplePlan(specOf("1.11.0"));
    const { changes } = changesBetween(newer, withSurvivingContainers(samplePlan(specOf("1.8.1")), newer));
    assert.deepEqual(
      changes.flatMap(({ dangers }) => dangers),
      [],
    );
    assert.match(JSON.stringify(changes), /needs no confirmation: the registry is checked/);
  });

  it("finds nothing to change once an upgrade has been applied", () => {
    const again = withSurvivingContainers(samplePlan(specOf("1.11.0")), next);
    assert.deepEqual(again, next);
    assert.deepEqual(changesBetween(next, again).operations, []);
    assert.deepEqual(withSurvivingContainers(samplePlan(specOf("1.4.3")), next), old);
  });

  it("describes a rolling upgrade during which tasks keep running", () => {
    const { changes, steps } = changesBetween(old, next);
    assert.ok(
      steps.includes(
        "change Mesos in its container, one after another (the leader after the other masters): master-1, master-2, master-3, agent-1 and agent-2",
      ),
      steps.join("\n"),
    );
    assert.deepEqual(
      changes.flatMap(({ kept }) => kept.flatMap(({ what, node }) => (what === "tasks" ? [node] : []))),
      ["agent-1", "agent-2"],
    );
    assert.deepEqual(
      changes.flatMap(({ dangers }) => dangers),
      [],
    );
  });

  it("changes the agents first in a downgrade", () => {
    const { steps } = changesBetween(next, withSurvivingContainers(old, next));
    assert.match(steps[0] ?? "", /: agent-1, agent-2, master-1, master-2 and master-3$/);
  });

  it("replaces a container that cannot be upgraded in place", () => {
    const moved = withSurvivingContainers(
      samplePlan(
        specOf("1.11.0", {
          agents: [agentGroup({ version: "1.11.0", image: apache, attributes: { rack: "b" } })],
        }),
      ),
      old,
    );
    assert.equal(containerIn(moved, "agent-1").madeWith, undefined);
    assert.notEqual(containerIn(moved, "master-1").madeWith, undefined);
    const without = ({ entrypoint, ...container }: ContainerPlan): ContainerPlan => ({
      ...container,
      entrypoint: entrypoint.filter((word) => word !== "mesos-keeper"),
    });
    const released = { ...old, containers: old.containers.map(without) };
    const plain = samplePlan(specOf("1.11.0"));
    assert.deepEqual(withSurvivingContainers(plain, released), plain);
  });

  it("waits to start new masters until the running masters use the new quorum size", () => {
    const five = specOf("1.4.3");
    const grown = withSurvivingContainers(
      samplePlan({ ...five, masters: { ...five.masters, count: 5 } }),
      old,
    );
    assert.deepEqual(asCreated(containerIn(grown, "master-4")).entrypoint, ["mesos-keeper", "sleep"]);
    assert.ok(containerIn(grown, "master-4").argv.includes("--quorum=3"));
    assert.deepEqual(asCreated(containerIn(grown, "master-1")), containerIn(old, "master-1"));
    const { operations } = changesBetween(old, grown);
    const containers = operations.filter(({ kind }) => kind === "container");
    assert.deepEqual(
      containers.map(({ key, operation }) => `${operation} ${key}`),
      ["create master-4", "create master-5"],
    );
  });
});

describe("resizing a running ZooKeeper ensemble", () => {
  const sized = (count: number, change: Partial<ClusterSpec["zookeeper"]> = {}): ClusterPlan => {
    const spec = specOf("1.11.0");
    return samplePlan({ ...spec, zookeeper: { ...spec.zookeeper, count, ...change } });
  };
  const firstMembers = (plan: ClusterPlan, key: string): string[] => {
    const file = containerIn(plan, key).uploads.find(({ path }) => path === "/conf/zoo.cfg.dynamic");
    assert.ok(file !== undefined && "content" in file);
    return [...file.content.matchAll(/^server\.(\d+)=\S+:(\w+);/gm)].map(
      ([, n, role]) => `${n ?? ""} ${role ?? ""}`,
    );
  };

  it("starts new servers as observers without replacing the existing servers", () => {
    const one = sized(1);
    const three = withSurvivingContainers(sized(3), one);
    assert.deepEqual(containerIn(three, "zookeeper-1"), containerIn(one, "zookeeper-1"));
    assert.deepEqual(firstMembers(three, "zookeeper-3"), ["1 participant", "3 observer"]);
    const { changes, operations } = changesBetween(one, three);
    const replaced = operations.filter(
      ({ kind, operation }) => kind === "container" && operation === "replace",
    );
    assert.deepEqual(replaced, []);
    assert.deepEqual(
      changes.flatMap(({ dangers }) => dangers),
      [],
    );
    assert.deepEqual(withSurvivingContainers(sized(3), three), three);
    const back = withSurvivingContainers(sized(1), three);
    assert.deepEqual(containerIn(back, "zookeeper-1"), containerIn(one, "zookeeper-1"));
  });

  it("warns of quorum loss if ZooKeeper is older than 3.5", () => {
    const [one, three] = [1, 3].map((count) => sized(count, { version: "3.4.14" })) as [
      ClusterPlan,
      ClusterPlan,
    ];
    const { changes } = changesBetween(one, withSurvivingContainers(three, one));
    assert.ok(changes.some(({ dangers }) => dangers.includes("quorum-loss")));
  });

  it("does not switch to dynamic configuration if the ensemble was created with a static one", () => {
    const spec = specOf("1.11.0");
    const fixed = planCluster(spec, { ...unresolvedInputs(spec), fixedEnsemble: true });
    assert.ok(hasFixedEnsemble(fixed));
    assert.ok(!hasFixedEnsemble(samplePlan(spec)));
    assert.deepEqual(containerIn(fixed, "zookeeper-1").entrypoint, []);
    assert.deepEqual(
      containerIn(fixed, "zookeeper-1").uploads.map(({ path }) => path),
      ["/conf/zoo.cfg"],
    );
  });
});

describe("rollout order of an in-place change", () => {
  interface Step {
    readonly node: { readonly key: string; readonly role: "agent" | "master" };
    readonly from: Choice;
    readonly to: Choice;
  }
  const running = (key: string): Step => ({
    node: { key, role: key.startsWith("agent") ? "agent" : "master" },
    from: ["", "mesos", "--old"],
    to: ["", "mesos", "--new"],
  });
  const waiting = (key: string): Step => ({ ...running(key), from: ["", "sleep", "infinity"] });
  const order = (changes: readonly Step[], masters: number, leader?: string): string[] =>
    rolloutSteps(changes, { masters, leader }).map(
      (step) => `${step.changes.map(({ node }) => node.key).join("+")}${step.copied ? " copied" : ""}`,
    );

  it("updates the standby masters first, then the leader, then the agents", () => {
    const all = ["agent-1", "master-1", "master-2", "agent-2", "master-3"].map(running);
    assert.deepEqual(order(all, 3, "master-1"), ["master-2", "master-3", "master-1", "agent-1", "agent-2"]);
  });

  it("expects no log of a master whose registry is still in memory, and nothing of one that waits to join", () => {
    const nodes = samplePlan(specOf("1.11.0")).readiness.nodes.filter(({ role }) => role === "master");
    const inMemory = { ...running("master-1"), from: ["", "mesos-master", "--registry=in_memory"] };
    assert.deepEqual(
      runningNodes(nodes, [inMemory, waiting("master-3")]).map(({ key, withoutLog }) => [key, withoutLog]),
      [
        ["master-1", true],
        ["master-2", undefined],
      ],
    );
  });

  it("adds new masters one at a time, after updating the running masters", () => {
    const all = [
      waiting("master-4"),
      waiting("master-5"),
      ...["master-1", "master-2", "master-3"].map(running),
    ];
    assert.deepEqual(order(all, 5, "master-2"), ["master-1", "master-3", "master-2", "master-4", "master-5"]);
  });

  it("copies the Mesos registry to new masters if the existing masters cannot form the new quorum", () => {
    const joining = ["master-2", "master-3", "master-4", "master-5"].map(waiting);
    assert.deepEqual(order([running("master-1"), ...joining.slice(0, 2)], 3, "master-1"), [
      "master-1+master-2 copied",
      "master-3",
    ]);
    assert.deepEqual(order([running("master-1"), ...joining], 5, "master-1"), [
      "master-1+master-2+master-3 copied",
      "master-4",
      "master-5",
    ]);
  });

  it("copies it from a master that was recreated with the new quorum size, and so needs no change", () => {
    const steps = rolloutSteps(["master-2", "master-3"].map(waiting), {
      masters: 3,
      leader: undefined,
      settled: running("master-1"),
    });
    assert.deepEqual(
      steps.map(({ changes, copied }) => [changes.map(({ node }) => node.key), copied]),
      [
        [["master-1", "master-2"], true],
        [["master-3"], false],
      ],
    );
  });

  it("allows exactly one leader at every step of 100 random resize sequences", async () => {
    const sizes = fc.array(fc.constantFrom(1, 3, 5), { minLength: 2, maxLength: 6 });
    await fc.assert(
      fc.property(sizes, fc.nat(4), (sequence, seed) => {
        // Maps each master that has a copy of the Mesos registry to its configured quorum size.
        let votes = new Map<string, number>();
        const names = (count: number): string[] => Array.from({ length: count }, (_, i) => `master-${i + 1}`);
        const check = (): void => {
          const wanted = [...votes.values()].sort((a, b) => a - b);
          const [minQuorum = 0, next = minQuorum] = wanted;
          assert.ok(minQuorum <= votes.size, `${votes.size} masters cannot reach a quorum of ${minQuorum}`);
          assert.ok(
            votes.size === 1 || minQuorum + next > votes.size,
            `${minQuorum} and ${next} votes of ${votes.size}`,
          );
        };
        names(sequence[0] ?? 1).forEach((name, _, all) => votes.set(name, majorityOf(all.length)));
        for (const size of sequence.slice(1)) {
          const quorum = majorityOf(size);
          const planned = names(size);
          // Masters that were removed from the plan are stopped before any other step.
          votes = new Map([...votes].filter(([name]) => planned.includes(name)));
          const leader = [...votes.keys()][seed % votes.size];
          const changes = planned
            .filter((name) => votes.get(name) !== quorum)
            .map((name) => (votes.has(name) ? running(name) : waiting(name)));
          for (const step of rolloutSteps(changes, { masters: size, leader })) {
            for (const { node } of step.changes) votes.set(node.key, quorum);
            check();
          }
        }
      }),
      { seed: 21, numRuns: 100 },
    );
  });

  /** Simulates the masters during a rollout. Tracks each master's quorum and whether it holds the registry. */
  class Masters {
    readonly shown = new Map<string, Choice>();
    readonly registries = new Set<string>();
    readonly #planned: readonly string[];

    constructor(from: number, to: number) {
      this.#planned = Array.from({ length: to }, (_, i) => `master-${i + 1}`);
      for (const [i, key] of this.#planned.entries()) {
        this.shown.set(key, i < from ? ["", "mesos", String(majorityOf(from))] : ["", "sleep", "infinity"]);
        if (i < from) this.registries.add(key);
      }
    }

    /** Returns the changes that the rollout still has to make. */
    changes(): Step[] {
      const to = ["", "mesos", String(majorityOf(this.#planned.length))];
      return this.#planned.flatMap((key) => {
        const shown = this.shown.get(key) ?? [];
        const beforeIdle = commandBeforeIdle(shown);
        const change = { node: { key, role: "master" as const }, from: beforeIdle ?? shown, to };
        return beforeIdle === undefined && shown.join() === to.join() ? [] : [change];
      });
    }

    /** Performs up to `most` actions of the rollout, and returns how many it performed. */
    call(most = Infinity): number {
      let acts = 0;
      for (const step of rolloutSteps(this.changes(), {
        masters: this.#planned.length,
        leader: "master-1",
      })) {
        for (const act of actionsOf(step)) {
          if (acts++ === most) return most;
          if (act.kind === "use") this.shown.set(act.change.node.key, act.choice);
          else {
            assert.ok(
              commandBeforeIdle(this.shown.get(act.source.node.key) ?? []),
              "the source master is idle",
            );
            this.registries.add(act.change.node.key);
          }
        }
        this.#assertQuorumAndReplicate();
      }
      return acts;
    }

    /**
     * Asserts that enough running masters have the registry to elect a leader. Then simulates replication by
     * copying the registry to the other running masters.
     */
    #assertQuorumAndReplicate(): void {
      const running = [...this.shown].filter(([, [, program]]) => program === "mesos");
      const holding = running.filter(([key]) => this.registries.has(key));
      const minQuorum = Math.min(...running.map(([, [, , votes]]) => Number(votes)));
      assert.ok(
        holding.length >= minQuorum,
        `${holding.length} masters hold the registry, but the quorum is ${minQuorum}`,
      );
      running.forEach(([key]) => this.registries.add(key));
    }
  }

  it("still reaches the planned state if the command is killed after any step and then rerun", () => {
    for (const [from, to] of [
      [1, 3],
      [1, 5],
      [3, 5],
      [5, 3],
      [3, 1],
    ] as const) {
      const all = new Masters(from, to).call();
      for (let killed = 0; killed <= all; killed++) {
        const masters = new Masters(from, to);
        masters.call(killed);
        masters.call();
        assert.deepEqual(masters.changes(), [], `${from} to ${to}, killed after ${killed}`);
      }
    }
  });
});

describe("ZooKeeper's four-letter words", () => {
  const spec = specOf("1.11.0");
  const earlier = JSON.parse(
    JSON.stringify(samplePlan(spec)).replaceAll(/whitelist=[a-z,]+/g, "whitelist=srvr,ruok,mntr"),
  ) as ClusterPlan;
  const wordsOf = (plan: ClusterPlan, key: string): string =>
    /whitelist=([a-z,]+)/.exec(JSON.stringify(containerIn(plan, key).uploads))?.[1] ?? "";
  const updated = (change: Partial<ClusterSpec>): ClusterPlan =>
    planUpdate(earlier, { ...spec, ...change }, unresolvedInputs({ ...spec, ...change }));

  it("are those that only read", () => {
    assert.match(wordsOf(samplePlan(spec), "zookeeper-1"), /conf.*isro.*stat/);
    assert.doesNotMatch(wordsOf(samplePlan(spec), "zookeeper-1"), /crst|srst|stmk/);
  });

  it("reach a server of an earlier release only when it is replaced anyway", () => {
    const grown = updated({ zookeeper: { ...spec.zookeeper, count: 3 } });
    assert.equal(wordsOf(grown, "zookeeper-1"), "srvr,ruok,mntr");
    assert.match(wordsOf(grown, "zookeeper-2"), /stat/);
    const timings = spec.timings === "fast" ? "default" : "fast";
    assert.match(wordsOf(updated({ timings }), "zookeeper-1"), /stat/);
  });
});
