import assert from "node:assert/strict";
import { againstSpec } from "../../../automation/preview/against-spec";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { rowsOf } from "../../../core/update/rows/rows";
import { changesBetween } from "../../../core/update/changes/changes";
import { lossLines } from "../../../core/update/losses/text";
import { planCluster } from "../../../core/plan/cluster";
import { withAddresses } from "../../../core/plan/containers/zookeeper-members";
import { barredHosts, barringForgotten } from "../../../core/placement/host-setups";
import { crowdingNotes } from "../../../core/placement/crowding";
import { moveRefusal, movesBetween, sshHostsOf } from "../../../core/model/host-moves";
import { recognizeHosts, type SeenHost } from "../../../core/hosts/recognition";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { hostId, hostOfResource, logicalName } from "../../../core/model/logical-names";
import { onEmptyHosts } from "../../../core/placement/ports";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import { withIdResets, workDirsOf } from "../../../core/update/work-dirs";
import { drawSteps, lifeSteps, usualSeeds } from "../../helpers/life/steps";
import { cluster, clusterFile } from "../config/problems";
import { type FormerVolume, lossesOnFormerHost } from "../../../core/update/losses/findings";
import { firewallVariables } from "../../../core/hosts/script";

const at = (n: number): string => `192.0.2.${n}`;

function specOn(hosts: readonly number[], { count = 3, target = "", roles = "" } = {}): ClusterSpec {
  const listed = hosts.map((n, i) =>
    i === 2 && roles !== "" ? `{ address: ${at(n)}, roles: [${roles}] }` : at(n),
  );
  return cluster(
    clusterFile(
      [
        'mesos: { version: "1.11.0", image: apache }',
        `target: { kind: ssh, hosts: [${listed.join(", ")}]${target} }`,
        `zookeeper: { count: ${count} }\nmasters: { count: ${count} }\nagents: [{ count: 3 }]`,
        'containers: { db: { image: "debian:12", volumes: ["rows:/data"] } }',
      ].join("\n"),
    ),
  );
}

/** @param known the last part of the id of each listed host that was recognised */
function planOf(spec: ClusterSpec, before?: ClusterPlan, known: readonly number[] = []): ClusterPlan {
  const inputs = unresolvedInputs(spec);
  const hosts = inputs.remote!.hosts.map((host, i) => ({ ...host, ...(known[i] && { id: at(known[i]) }) }));
  const remote = onEmptyHosts(spec, { hosts, callerIp: "" }, before);
  const plan = planCluster(spec, { ...inputs, remote, ...(before && { workDirs: workDirsOf(before) }) });
  return before === undefined ? plan : withIdResets(withSurvivingContainers(plan, before), before);
}

const first = planOf(specOn([1, 2, 3]));

describe("a listed machine", () => {
  const stack = {
    plan: first,
    hosts: [1, 2, 3].map(at),
    containerHosts: { c1: at(1), c2: at(2), c3: at(3) },
  };
  const volumes = first.volumes.filter(({ host }) => host === "h1").map(({ name }) => name);
  const login = sshHostsOf(first)[0]!.login;
  const machine = (n: number, more: Partial<SeenHost> = {}): SeenHost => ({
    ip: at(n),
    login: { ...login, address: at(n) },
    addresses: [at(n)],
    containerIds: [],
    ...more,
  });
  const verdicts = (seen: SeenHost[], recorded: SshHostPlan[] = [], hosts = stack.hosts): string[] =>
    recognizeHosts(seen, { ...stack, hosts }, recorded).map((one) =>
      one.kind === "known" ? `${one.host.key} at ${one.ip}` : one.kind,
    );
  const moved = `h1 at ${at(41)}`;
  const table: [string, Partial<SeenHost>, string][] = [
    ["is the host whose container it has", { containerIds: ["other", "c1"] }, moved],
    [
      "keeps the address of its nodes if it still has that",
      { containerIds: ["c1"], addresses: [at(1), at(41)] },
      `h1 at ${at(1)}`,
    ],
    [
      "gets the address that the file asks for",
      { containerIds: ["c1"], addresses: [at(1), at(41)], privateAddress: at(41) },
      moved,
    ],
    ["is a new one if it has nothing", { writtenName: "h1", login }, "by-address"],
    [
      "is not the host whose nodes it once had",
      { containerIds: ["former"], volumes, writtenName: "h1" },
      "by-address",
    ],
    ["is in doubt if it has only the volumes", { volumes }, "unclear"],
    ["is the host whose volumes and name it has", { volumes, writtenName: "h1" }, moved],
    ["is the host whose volumes and login it has", { volumes, login }, moved],
  ];
  for (const [title, seen, expected] of table)
    it(title, () => assert.deepEqual(verdicts([machine(41, seen), machine(2), machine(3)])[0], expected));

  it("is not a host that is listed too, or that was forgotten", () => {
    const copy = machine(41, { containerIds: ["c1"], volumes });
    assert.deepEqual(verdicts([copy, machine(1, { containerIds: ["c1"] })]), [
      "by-address",
      `h1 at ${at(1)}`,
    ]);
    assert.deepEqual(verdicts([copy], [], [at(2), at(3)]), ["by-address"]);
  });

  it("is recognised after it has swapped addresses with another", () => {
    const seen = [machine(1, { containerIds: ["c2"] }), machine(2, { containerIds: ["c1"] })];
    assert.deepEqual(verdicts(seen), [`h2 at ${at(1)}`, `h1 at ${at(2)}`]);
  });

  it("takes the place of a host without nodes only if another machine has that host's address", () => {
    const plan = { ...first, containers: first.containers.filter(({ host }) => host !== "h3") };
    const last = (second: SeenHost): string | undefined =>
      recognizeHosts([machine(1), second, machine(43)], { ...stack, plan }, []).at(-1)?.kind;
    assert.deepEqual([last(machine(3, { containerIds: ["c2"] })), last(machine(2))], ["known", "by-address"]);
  });

  it("stays the host that an unfinished update took it for", () => {
    const recorded = [{ ...sshHostsOf(first)[0]!, ip: at(41), id: at(1) }];
    assert.deepEqual(verdicts([machine(41, { containerIds: ["unrecorded"] })], recorded), [moved]);
  });
});

describe("a host with a new address", () => {
  const lost = (after: ClusterPlan): string[] =>
    [
      ...new Set(
        changesBetween(first, after).changes.flatMap(({ losses }) =>
          losses.map(({ what, node }) => `${what} of ${node}`),
        ),
      ),
    ].sort();
  const onFirst = ["agent-id of agent-1", "files of db", "tasks of agent-1"];

  it("is one row of a preview", () => {
    const rows = rowsOf(changesBetween(first, planOf(specOn([41, 2, 3]), first, [1])).changes);
    assert.deepEqual(
      rows.map(({ action, settings }) => [action, settings]),
      [["Give the host h1 a new address", [{ key: "target", from: "192.0.2.1", to: "192.0.2.41" }]]],
    );
  });

  it("keeps every volume, and loses only its own tasks and those without checkpoints", () => {
    const after = planOf(specOn([41, 2, 3]), first, [1]);
    assert.deepEqual(
      changesBetween(first, after).operations.filter(({ kind }) => kind === "volume"),
      [],
    );
    assert.deepEqual(lost(after), [
      ...onFirst,
      ...[1, 2, 3].map((n) => `tasks-without-checkpoints of agent-${n}`),
    ]);
    assert.deepEqual(changesBetween(after, planOf(specOn([41, 2, 3]), after)).changes, []);
  });

  it("has every agent recreated if no server keeps its address", () => {
    const after = planOf(specOn([2, 3, 1]), first, [1, 2, 3]);
    assert.deepEqual(movesBetween(first, after), []);
    assert.ok(after.containers.every(({ madeWith }) => madeWith === undefined));
  });

  it("leaves its old address to a new host, whose resources get other names", () => {
    const after = planOf(specOn([41, 2, 3, 1]), first, [1]);
    assert.deepEqual(sshHostsOf(after).map(hostId), [at(1), at(2), at(3), `${at(1)}.1`]);
    const name = logicalName(after, { key: "engine", host: "h4" });
    assert.equal(hostOfResource(`urn:pulumi:s::p::t::c/${name}`), `${at(1)}.1`);
  });

  it("is refused together with another number of servers", () => {
    const after = planOf(specOn([41, 2, 3], { count: 5 }), first, [1]);
    assert.match(
      moveRefusal(first, after, []) ?? "",
      /zookeeper\.count cannot change together with the address of zookeeper-1/,
    );
  });

  it("gets that address in a member list, whose other lines stay", () => {
    const line = (n: number, host: number, kind: string): string =>
      `server.${n}=${at(host)}:2888:3888:${kind};${at(host)}:2181`;
    assert.deepEqual(
      withAddresses(
        [line(1, 1, "participant"), line(11, 2, "participant"), line(3, 3, "observer"), ""],
        [line(1, 41, "participant"), line(3, 43, "participant")],
      ),
      [line(1, 41, "participant"), line(11, 2, "participant"), line(3, 43, "observer"), ""],
    );
  });
});

describe("a forgotten host", () => {
  const staying = [at(1), at(2)];

  it("is cut off in both directions, before established connections are let through", () => {
    const rules = firewallVariables(
      barringForgotten(first, staying).setups[0]!.firewall!,
      "h1",
    ).MM_RULES4!.split("\n");
    const about = rules.filter((rule) => rule.includes(`-s ${at(3)} `));
    assert.deepEqual(
      about.map((rule) => /--(\w+) 2181,2888,3888,5050:5051,.* -j DROP$/.exec(rule)?.[1]),
      ["dports", "sports"],
    );
    assert.ok(rules.indexOf(about[1]!) < rules.findIndex((rule) => rule.includes("ESTABLISHED")));
  });

  it("stays barred until the hosts change again, unless it is listed again", () => {
    const ips = (deployed: ClusterPlan, peers: number[]): string[] =>
      barredHosts(deployed, staying, peers.map(at)).map(({ ip }) => ip);
    const updated = barringForgotten(first, staying);
    assert.deepEqual(
      [ips(first, [1, 2, 4]), ips(first, [1, 2, 3]), ips(updated, [2, 1]), ips(updated, [1, 2, 4])],
      [[at(3)], [], [at(3)], []],
    );
  });

  it("is cleaned without a question only if its volumes hold no data", () => {
    const lines = (...volumes: [string, string[] | undefined][]): string[] => {
      const found = volumes.map(([key, entries]): FormerVolume => ({
        name: `c-${key}`,
        isAgents: key.startsWith("agent"),
        node: "db",
        entries,
      }));
      return lossLines(
        lossesOnFormerHost(found, { cluster: "c", host: sshHostsOf(first)[0]!, containers: [] }),
      ).map((line) => line.replace(` on ${at(1)}`, "").replace(": the host is cleaned", ""));
    };
    assert.deepEqual(lines(["volume-rows", []], ["agent-1-work-ab", ["meta", "slaves", "volumes"]]), []);
    assert.deepEqual(
      lines(
        ["volume-rows", ["row"]],
        ["agent-2-1-work-ab", ["volumes", "volumes/roles/store/v1"]],
        ["agent-3-disk-ab", ["row"]],
      ),
      [
        "loses the volume rows of db",
        "loses the persistent volume v1 of agent-2-1",
        "loses the persistent volumes of agent-3",
      ],
    );
    assert.deepEqual(lines(["volume-rows", undefined], ["agent-1-work-ab", undefined]), [
      "loses the volume rows of db",
      "loses the persistent volumes of agent-1, if it has any",
    ]);
  });
});

describe("a host with a majority", () => {
  const two = planOf(specOn([1, 2]), first);
  const spread = { target: ", spread: true" };
  const moves = (before: ClusterPlan, after: ClusterPlan): string[] =>
    movesBetween(before, after).map(({ key, to }) => `${key} to ${to.key}`);

  it("is named only if there are enough hosts for its role", () => {
    const notes = [
      first,
      two,
      planOf(specOn([1, 2, 4], { roles: "agent" }), two),
      planOf(specOn([1, 2, 3], { count: 1 })),
    ];
    assert.deepEqual(notes.flatMap(crowdingNotes), []);
    assert.match(
      crowdingNotes(planOf(specOn([1, 2, 4], { roles: "master" }), two)).join(),
      /192\.0\.2\.1 has 2 of the 3 masters\n.*spread: true$/,
    );
  });

  it("keeps its nodes until the user asks to spread them", () => {
    const three = planOf(specOn([1, 2, 4]), two);
    assert.deepEqual(moves(two, three), []);
    const after = planOf(specOn([1, 2, 4], spread), three);
    assert.deepEqual(
      [moves(three, after), crowdingNotes(after)],
      [["zookeeper-3 to h3", "master-3 to h3"], []],
    );
  });

  it("gives up only as many nodes at once as the quorum allows", () => {
    for (const count of [3, 5]) {
      let plan = planOf(specOn([1], { count }));
      for (let updates = 1; updates === 1 || plan.crowded !== undefined; updates++) {
        const after = planOf(specOn([1, 2, 3], { ...spread, count }), plan);
        assert.ok(
          updates <= 2 && moveRefusal(plan, after, []) === undefined,
          `update ${updates} of ${count} masters`,
        );
        plan = after;
      }
    }
  });

  it("cannot be ruled out by a comparison of two files", () => {
    const { changes } = againstSpec(specOn([1, 2, 3]), specOn([1, 2, 3], spread));
    assert.deepEqual(
      changes.flatMap(({ losses }) => losses.map(({ certainty }) => certainty)),
      ["possible"],
    );
  });
});

describe("the usual seeds of the suite life", () => {
  it("draw every kind of step", () => {
    assert.deepEqual(new Set(usualSeeds.flatMap((seed) => drawSteps(seed))), new Set(lifeSteps));
  });
});
