import assert from "node:assert/strict";
import {
  guardRefusal,
  knownLeftovers,
  localHostRefusal,
  ownerRefusal,
  planRemoval,
  idsForLabels,
  remainingSetup,
  type RemovalFacts,
  type RemovalPlan,
  stackRefusal,
} from "../../../automation/clusters/removal/plan-removal";
import type { FoundCluster } from "../../../core/inventory/find-cluster";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import type { ProgramStack } from "../../../core/pulumi/stack-folder";
import {
  facts,
  host,
  namesake,
  object,
  otherId,
  ownId,
  record,
  resource,
  objectsFound,
  stack,
} from "./fixtures";
import type { ClusterRecord } from "../../../core/records/record-kinds";

type Change = Partial<RemovalFacts>;

const master = object("container", "master-1");
const program = { stack: "acme/dev" } as ProgramStack;
const noStack = stack({ state: undefined });
const damaged = stack({ copy: { file: "copy.json" } });
const onHosts: Change = {
  place: "hosts",
  recordedHosts: [host(1), host(2)],
  seen: objectsFound([master], { local: [] }),
};
const withNodes = (...nodes: object[]): StackOfCluster =>
  stack({}, { plan: { readiness: { nodes } } as unknown as ClusterPlan });
const guarded = (option: string): StackOfCluster =>
  stack({ state: { resources: [resource("Volume", "data", { [option]: true })] } });
const unseen = (isInService: boolean, more: Partial<StackOfCluster> = {}): StackOfCluster =>
  stack({ state: undefined, unseen: { stack: undefined, backend: "the backend", isInService }, ...more });
const { backend: _backend, ...oldRecord } = record();
const poolRecord = {
  name: "c",
  target: "gcp",
  backend: "file:///state",
  ownership: record().ownership,
} as ClusterRecord;

function planned(change: Change): RemovalPlan {
  const plan = planRemoval(facts(change));
  assert.ok("steps" in plan, JSON.stringify(plan));
  return plan;
}

const keysOf = (hosts: readonly SshHostPlan[]): string => hosts.map(({ key }) => key).join();

describe("a removal is refused", () => {
  const locked = { lock: { refusal: "jane has it" } };
  const beyondRepair = { found: damaged, restoreRefusal: "no copy fits" };
  const refusals: readonly [string, Change, RegExp][] = [
    ["the stack is locked", locked, /^jane has it$/],
    [
      "a volume is protected",
      { found: guarded("protect") },
      /^Pulumi protects volume data\n.*\n {2}pulumi state unprotect --all$/,
    ],
    [
      "a volume is retained",
      { found: guarded("retainOnDelete") },
      /^retainOnDelete is set for volume data\n.*\n {2}pulumi destroy$/,
    ],
    [
      "a host to forget is unknown",
      { ...onHosts, forget: ["h1", "h7", "h8"] },
      /^c has no host h7, h8\nits hosts are h1, h2$/,
    ],
    ["a local cluster is to forget a host", { forget: ["h1"] }, /its hosts are none$/],
    [
      "a program's stack has machines",
      { found: stack({ program }), place: "machines" },
      /Pulumi program.*\n {2}pulumi destroy$/s,
    ],
    ["a program's lock cannot be seen", { found: stack({ program }), lock: "unseen" }, /Pulumi program/],
    ["a lasting cluster's state is beyond repair", beyondRepair, /no copy fits$/],
    [
      "the state of temporary machines is beyond repair",
      { ...beyondRepair, isTemporary: true, place: "machines" },
      /no copy fits/,
    ],
    [
      "the stack of machines may be hidden",
      { found: unseen(true), place: "machines", seen: objectsFound([]) },
      /^c may still run/,
    ],
    [
      "the stack of machines may be in any backend",
      { found: { ...noStack, record: oldRecord }, place: "machines" },
      /only that can delete its machines/,
    ],
    ["a lasting cluster runs without its stack", { found: unseen(false) }, /its stack is not in the backend/],
    ["a test's stack may be hidden", { found: unseen(true), isTemporary: true }, /this login does not see/],
  ];
  for (const [what, change, message] of refusals)
    it(`if ${what}`, () => {
      const plan = planRemoval(facts(change));
      assert.match("refusal" in plan ? plan.refusal : "", message);
    });
});

describe("the checks before a removal", () => {
  const named = (more: object): FoundCluster =>
    ({ ...stack(), ...objectsFound([master]), kind: "found", isOfProgram: false, ...more }) as FoundCluster;
  const owners: readonly [string, object, RegExp][] = [
    ["accept the user's cluster", {}, /^$/],
    ["accept a name that nothing has", { kind: "absent", record: undefined }, /^$/],
    ["accept a record that is left beside a namesake", { kind: "absent", others: [namesake()] }, /^$/],
    [
      "refuse a name that only another stack has",
      { kind: "absent", record: undefined, others: [namesake()] },
      /belongs to another stack.*--backend.*--without-state$/s,
    ],
    [
      "refuse a program's cluster",
      { isOfProgram: true },
      /Pulumi program\nremove it with pulumi destroy\n.*c --without-state$/,
    ],
    ["name the stack of a known program", { isOfProgram: true, program }, /destroy --stack acme\/dev\n/],
    [
      "refuse if a program's stack is not seen",
      { isOfProgram: true, unseen: unseen(true).unseen },
      /^nothing changed: c may still run/,
    ],
  ];
  for (const [what, cluster, message] of owners)
    it(what, () => assert.match(ownerRefusal("c", named(cluster), undefined) ?? "", message));

  it("leave an unknown host for the removal to report", () => {
    assert.equal(stackRefusal(facts({ forget: ["h7"] }), "free"), undefined);
  });

  it("let the objects or the record of a hidden stack go on their own", () => {
    assert.equal(guardRefusal(facts({ found: unseen(true) }), "free"), undefined);
  });

  it("forget the local host only of a local cluster whose stack cannot be hidden", () => {
    const ofColleague = stack({ record: undefined }, { plan: { network: {} } as ClusterPlan });
    assert.equal(localHostRefusal("c", ofColleague), undefined);
    assert.equal(localHostRefusal("c", unseen(false)), undefined);
    assert.match(localHostRefusal("c", unseen(true)) ?? "", /^c may still run/);
    assert.match(localHostRefusal("c", stack({ record: undefined })) ?? "", /^c has no host local\n/);
  });
});

describe("a removal is allowed", () => {
  const allowed: readonly [string, Change][] = [
    ["the lock is that of another cluster's stack", { identity: otherId, lock: { refusal: "jane has it" } }],
    [
      "the protected resources are in an empty stack elsewhere",
      { found: unseen(false, { state: guarded("protect").state }), seen: objectsFound([]) },
    ],
    ["nothing is left of a hidden stack's cluster", { found: unseen(true), seen: objectsFound([]) }],
    [
      "the stack of machines has gone from their recorded backend",
      { found: unseen(false), place: "machines", seen: objectsFound([]) },
    ],
    ["nothing is known of some machines", { found: { ...noStack, record: undefined }, place: "machines" }],
    ["an old record's local cluster has no stack", { found: { ...noStack, record: oldRecord } }],
  ];
  for (const [what, change] of allowed) it(`if ${what}`, () => void planned(change));
});

describe("the steps of a removal", () => {
  const end = "remove-by-label remove-stack delete-local-records";
  const endOnHosts = "remove-from-hosts remove-stack delete-local-records";
  const claim = "claim-stack drop-hosts";
  const colleagues = stack({ record: undefined });
  const table: readonly [string, Change, string][] = [
    ["a lasting cluster", {}, `destroy ${end}`],
    ["a cluster with only Mesos' nodes", { found: withNodes({ key: "master-1" }) }, `destroy ${end}`],
    [
      "one with a user's container",
      { found: withNodes({ user: {} }) },
      `${claim} stop-user-containers detach-others remove-unrecorded destroy ${end}`,
    ],
    [
      "one with an attached container",
      { hasAttached: true },
      `${claim} detach-others remove-unrecorded destroy ${end}`,
    ],
    [
      "one with an unrecorded container",
      { seen: objectsFound([object("container", "new")]) },
      `${claim} detach-others remove-unrecorded destroy ${end}`,
    ],
    [
      "one whose update failed",
      { lastUpdateFailed: true },
      `${claim} detach-others kill-untracked-processes remove-unrecorded destroy ${end}`,
    ],
    [
      "a local one, if only a host has a namesake",
      { seen: objectsFound([master], { others: [namesake(host(1))] }) },
      `destroy ${end}`,
    ],
    ["one with a damaged state", { found: damaged }, `restore-state destroy ${end}`],
    [
      "one with a namesake",
      { seen: objectsFound([master], { others: [namesake(host(1)), namesake()] }) },
      `claim-stack ${end}`,
    ],
    [
      "one with a namesake and a damaged state",
      { found: damaged, seen: objectsFound([master], { others: [namesake()] }) },
      `restore-state claim-stack ${end}`,
    ],
    ["one of which nothing is left", { seen: objectsFound([]) }, end],
    [
      "a colleague's, of which nothing is here",
      { found: colleagues, seen: objectsFound([]) },
      `destroy ${end}`,
    ],
    [
      "one on a full disk",
      { isDiskFull: true, found: damaged, restoreRefusal: "no" },
      `detach-others ${end}`,
    ],
    [
      "one in Pulumi Cloud",
      { found: stack({ inPulumi: "acme/p/c" }), lock: "unseen" },
      "destroy remove-by-label record-no-stack remove-stack delete-local-records",
    ],
    ["a colleague's in Pulumi Cloud", { found: { ...colleagues, inPulumi: "acme/p/c" } }, `destroy ${end}`],
    [
      "one whose stack has another name",
      { name: "dev" },
      "destroy remove-by-label remove-stack release-other-name delete-local-records",
    ],
    ["a test's cluster", { isTemporary: true }, `detach-others ${end}`],
    [
      "a test's cluster whose lock we cannot see",
      { isTemporary: true, lock: "unseen" },
      `try-destroy ${end}`,
    ],
    ["a colleague's temporary cluster", { isTemporary: true, found: colleagues }, `try-destroy ${end}`],
    [
      "a test's cluster whose stack has gone",
      { isTemporary: true, found: unseen(false, { inPulumi: "acme/p/c" }) },
      "detach-others remove-by-label delete-local-records",
    ],
    [
      "a program's cluster",
      { found: stack({ program }) },
      "detach-others remove-by-label delete-local-records",
    ],
    ["a cluster on hosts", onHosts, `destroy ${endOnHosts}`],
    ["one whose hosts have nothing of it", { ...onHosts, seen: objectsFound([]) }, `destroy ${endOnHosts}`],
    [
      "one with a host that is gone",
      { ...onHosts, forget: ["h2"] },
      `${claim} forget-hosts detach-others remove-unrecorded destroy ${endOnHosts}`,
    ],
    [
      "one with a namesake on a host",
      { ...onHosts, seen: objectsFound([master], { others: [namesake(host(2))] }) },
      `${claim} destroy ${endOnHosts}`,
    ],
    [
      "one on hosts with a local namesake",
      { ...onHosts, seen: objectsFound([master], { others: [namesake()] }) },
      `destroy ${endOnHosts}`,
    ],
    ["a test's cluster on hosts", { ...onHosts, isTemporary: true }, `try-destroy ${endOnHosts}`],
    [
      "a test's cluster on hosts with a damaged state",
      { ...onHosts, isTemporary: true, found: damaged, restoreRefusal: "no" },
      `detach-others ${endOnHosts}`,
    ],
    [
      "machines, even after a failed update",
      { ...onHosts, place: "machines", isTemporary: true, lastUpdateFailed: true },
      `delete-machines ${end}`,
    ],
    [
      "a pool",
      { place: "machines", found: stack({ record: poolRecord }) },
      `delete-machines ${end} abandon-pool-clusters`,
    ],
    ["another cluster than the stack's", { identity: otherId }, "remove-namesake"],
    [
      "another cluster than that of a stack without labels",
      { identity: otherId, found: stack({}, { ownIds: { identities: [] } }) },
      "remove-namesake",
    ],
    ["another cluster than the recorded one", { identity: otherId, found: noStack }, "remove-namesake"],
    ["the stack's own cluster, by its identity", { identity: ownId }, `destroy ${end}`],
    [
      "a cluster whose stack is empty",
      {
        identity: otherId,
        found: stack({ state: {} }, { ownIds: { identities: [] } }),
        seen: objectsFound([]),
      },
      end,
    ],
  ];
  for (const [what, change, steps] of table)
    it(`for ${what} are: ${steps}`, () => assert.equal(planned(change).steps.join(" "), steps));
});

describe("a removal covers", () => {
  it("only the requested identity's objects, unless that is one of the stack's", () => {
    const ownIds = { identities: [ownId, "earlier"], dockerIds: ["master-1"] };
    const idsFor = (identity?: string) => planned({ found: stack({}, { ownIds }), identity }).ownIds;
    assert.deepEqual([idsFor(), idsFor(ownId), idsFor(otherId)], [ownIds, ownIds, { identities: [otherId] }]);
  });

  const hostTable: readonly [string, Change, own: string, gone: string, shared: string][] = [
    ["every recorded host", {}, "h1,h2", "", ""],
    ["no host that is gone", { forget: ["h2"] }, "h1", "h2", ""],
    ["no host that the state has dropped", { found: stack({}, { hosts: [host(2).ip] }) }, "h2", "", ""],
    [
      "every host if the state is in doubt",
      { found: stack({}, { hosts: [host(2).ip], doubts: ["cut off"] }) },
      "h1,h2",
      "",
      "",
    ],
    [
      "a namesake's host only by label",
      { seen: objectsFound([master], { others: [namesake(), namesake(host(2))] }) },
      "h1,h2",
      "",
      "h2",
    ],
    ["no host of another cluster's stack", { identity: otherId }, "", "", ""],
    ["no machine, because Pulumi deletes those", { place: "machines" }, "", "", ""],
  ];
  for (const [what, change, ...expected] of hostTable)
    it(what, () => {
      const { own, gone, shared } = planned({ ...onHosts, ...change }).hosts;
      assert.deepEqual([own, gone, shared].map(keysOf), expected);
    });

  it("as unrecorded only the local containers that the state lacks", () => {
    const local = [master, object("container", "new"), object("volume", "data")];
    const seen = objectsFound([...local, object("container", "on-a-host")], { local });
    assert.deepEqual(planned({ seen }).unrecorded, [local[1]]);
  });

  it("by label whatever has the identity, unless a namesake may have it too", () => {
    const ownIds = { identities: ["stack-dev"], dockerIds: ["master-1"] };
    const unreachable = [{ host: host(1), why: "timed out" }];
    const proofs = [{}, { others: [namesake()] }, { unreachable }, { others: [namesake()], unreachable }].map(
      (more) => idsForLabels(planned({ found: stack({}, { ownIds }), seen: objectsFound([master], more) })),
    );
    assert.deepEqual(proofs, [{ identities: ["stack-dev"] }, ownIds, ownIds, ownIds]);
  });

  it("the objects that it saw, unless Pulumi may have changed them", () => {
    assert.deepEqual(knownLeftovers(planned({ isTemporary: true }), false), [master]);
    assert.deepEqual(knownLeftovers(planned({}), true), []);
    assert.equal(knownLeftovers(planned({ place: "hosts" }), true), undefined);
    assert.equal(knownLeftovers(planned({ isTemporary: true, lock: "unseen" }), false), undefined);
    assert.equal(knownLeftovers(planned({ place: "machines" }), false), undefined);
  });

  describe("by label after the destroy", () => {
    const recorded = [
      resource("Container", "master-1"),
      resource("Network", "net"),
      resource("Volume", "data"),
    ];
    const network = object("network", "net");
    const volume = object("volume", "data");
    const lasting: Change = {
      isPrivate: true,
      found: stack({ state: { resources: [...recorded, resource("Volume", "unlabelled")] } }),
      seen: objectsFound([master, network, volume, object("volume", "unrecorded")]),
    };

    it("the network and volumes that both the private state and the engine have", () => {
      const plan = planned(lasting);
      assert.deepEqual(plan.excluded, [
        { ...network, urn: recorded[1]!.urn },
        { ...volume, urn: recorded[2]!.urn },
      ]);
      assert.deepEqual(knownLeftovers(plan, true), plan.excluded);
    });

    it("nothing of a stack that others can reach, or on other hosts", () => {
      for (const change of [{ isPrivate: false }, { place: "hosts" }, { place: "machines" }] as Change[])
        assert.deepEqual(planned({ ...lasting, ...change }).excluded, [], JSON.stringify(change));
    });
  });

  const shared = (id: string): Change => ({
    seen: objectsFound([master], { others: [namesake(), namesake(host(2), id)] }),
  });
  const firewallTable: readonly [string, Change, isDestroyed: boolean, string][] = [
    ["every host without a destroy", {}, false, "h1,h2"],
    ["no host after a destroy", {}, true, ""],
    ["every host after an interrupted update", { found: stack({}, { interrupted: true }) }, true, "h1,h2"],
    ["a namesake's host, which the destroy left out", shared(otherId), true, "h2"],
    ["no host on which a namesake has the same chain", shared(ownId), false, "h1"],
    [
      "no host if nothing proves a cluster to be ours",
      { found: stack({}, { ownIds: { identities: [] } }) },
      false,
      "",
    ],
  ];
  for (const [what, change, isDestroyed, keys] of firewallTable)
    it(`the firewall of ${what}`, () => {
      assert.equal(keysOf(remainingSetup(planned({ ...onHosts, ...change }), isDestroyed).hosts), keys);
    });

  it("the firewall chain of the stored id, or else of the one on the engines", () => {
    const idOf = (change: Change) => remainingSetup(planned({ ...onHosts, ...change }), false).id;
    const ids = [
      idOf({ found: stack({}, { identity: { id: "stored" } }) }),
      idOf({}),
      idOf({ seen: objectsFound([]) }),
    ];
    assert.deepEqual(ids, ["stored", ownId, undefined]);
  });
});
