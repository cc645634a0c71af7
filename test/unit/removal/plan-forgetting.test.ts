import assert from "node:assert/strict";
import { forgetHost } from "../../../automation/clusters/removal/forget-host";
import {
  type ForgettingFacts,
  hostCalled,
  planForgetting,
} from "../../../automation/clusters/removal/plan-forgetting";
import type { ClusterObject } from "../../../core/inventory/engine-labels";
import { COMMAND } from "../../../core/model/logical-names";
import type { SshHostPlan } from "../../../core/model/plan";
import type { StackState, StateResource } from "../../../core/pulumi/state";
import { useFakeMachine } from "../fake/machine";
import { host, object, resource, objectsFound, stack } from "./fixtures";
import { recordHosts } from "../../../core/records/host-record";

const master = "master-1@192.0.2.1";
const agent = "agent-1@192.0.2.2";
const data = "data@192.0.2.2";
const nodes = [resource("Container", master), resource("Container", agent)];

describe("forget-host", () => {
  const having = (...more: StateResource[]): Partial<ForgettingFacts> => ({
    found: stack({ state: { resources: [...nodes, ...more] } }),
  });
  const answering = (...objects: ClusterObject[]): Partial<ForgettingFacts> => ({
    seen: objectsFound(objects),
  });
  const former = { host: host(3) };
  const drop = { action: "drop", staying: ["192.0.2.1"] };
  const inUse = /^nothing changed: lab answers, and c still uses it/;
  const table: readonly [string, Partial<ForgettingFacts>, object][] = [
    ["drops a host that has nothing of the cluster", {}, drop],
    [
      "refuses a host with a protected volume",
      having(resource("Volume", data, { protect: true })),
      /the volume data@192.0.2.2 is protected\nfirst run pulumi state unprotect/,
    ],
    [
      "drops a host although another has a protected volume",
      having(resource("Volume", "data@192.0.2.1", { protect: true })),
      drop,
    ],
    [
      "drops a host with a retained volume, because it deletes nothing",
      having(resource("Volume", data, { retainOnDelete: true })),
      drop,
    ],
    ["refuses a host that runs its nodes", answering(object("container", agent)), inUse],
    ["refuses a host that has only its volumes", answering(object("volume", data)), inUse],
    [
      "drops a host whose address has passed to another",
      answering(object("volume", "data"), object("container", master)),
      drop,
    ],
    [
      "cleans a host that the stack no longer has",
      { ...former, ...answering(object("container", "old")) },
      { action: "clean" },
    ],
    [
      "cleans a former host whose volume has the name of one in use",
      { ...former, ...having(resource("Volume", data)), ...answering(object("volume", data)) },
      { action: "clean" },
    ],
    [
      "refuses a host in use that is given by another address",
      { ...former, ...answering(object("volume", "v"), object("container", master)) },
      inUse,
    ],
    [
      "refuses if the state is damaged",
      { found: stack({ state: { resources: nodes }, copy: { file: "f" } }) },
      /damaged.*\n.*--without-state --file FILE$/,
    ],
    ["refuses if there is no state", { found: stack({ state: undefined }) }, /shows no host/],
  ];
  for (const [what, change, expected] of table)
    it(what, () => {
      const usual = {
        name: "c",
        wanted: "lab",
        host: host(2),
        found: stack({ state: { resources: nodes } }),
        seen: objectsFound([]),
      };
      const plan = planForgetting({ ...usual, ...change });
      if (expected instanceof RegExp) assert.match("refusal" in plan ? plan.refusal : "", expected);
      else assert.deepEqual(plan, expected);
    });
});

describe("the host that forget-host is given", () => {
  const at = (n: number, login: object): SshHostPlan => ({
    ...host(n),
    login: { ...host(n).login, ...login },
  });
  const recorded = [host(1), at(2, { address: "gate", port: 2202 }), at(3, { address: "gate", port: 2203 })];
  const planned = [...recorded, at(4, { identity: "/lost", hostKey: "ssh-ed25519 AAAA" })];
  const find = (wanted: string): SshHostPlan => hostCalled(wanted, { name: "c", recorded, planned });

  for (const [wanted, key] of Object.entries({
    h2: "h2",
    "192.0.2.3": "h3",
    lab1: "h1",
    "gate:2203": "h3",
    h4: "h4",
  }))
    it(`is ${key} for ${wanted}`, () => assert.equal(find(wanted).key, key));

  it("is refused if several have that address", () => {
    assert.throws(() => find("gate"), /choose one of 192.0.2.1, 192.0.2.2, 192.0.2.3, 192.0.2.4,/);
  });

  it("keeps its own host key, but gets the others' login key, if only the plan has it", () => {
    assert.deepEqual(find("h4").login, { ...host(4).login, hostKey: "ssh-ed25519 AAAA" });
  });

  it("is a former host for any other address, unless it looks like one of our names", () => {
    for (const address of ["h2.example.org", "lab-h2"])
      assert.deepEqual(find(address), {
        kind: "ssh",
        key: address,
        ip: address,
        login: at(1, { address }).login,
      });
    assert.throws(() => find("h12"), /does not name one host/);
  });

  it("is no former host among cloud machines, and none of a local cluster", () => {
    assert.throws(
      () =>
        hostCalled("lab9", {
          name: "c",
          recorded: [{ ...host(1), machine: "m" }],
          planned: [],
        }),
      /does not name/,
    );
    assert.throws(() => hostCalled("lab9", { name: "c", recorded: [], planned: [] }), /c has no ssh hosts/);
  });
});

describe("the state after forget-host", () => {
  const machine = useFakeMachine();
  const staying = resource("Container", master);
  const leaving = resource("Container", agent);
  const commands = (...names: string[]): StateResource[] => names.map((name) => resource("Command", name));

  async function without(state: StackState): Promise<StackState> {
    machine.addRecord("c", { target: "ssh", engine: undefined, plan: undefined });
    recordHosts({ cluster: "c", hosts: [host(1), host(2)] });
    machine.addStack("c", state);
    machine.silent = ["h1", "h2"];
    await forgetHost("c", "h2", { yes: false, warn: () => undefined });
    return machine.stateOf();
  }

  it("loses the host's resources, the commands that wait for it, and the apps", async () => {
    const kept = [staying, ...commands(COMMAND.reachable("h1"), COMMAND.readiness)];
    const dropped = [
      leaving,
      ...commands(COMMAND.reachable("h2"), COMMAND.machine("h2"), COMMAND.app("app/web")),
    ];
    const state = await without({ resources: [...kept, ...dropped] });
    assert.deepEqual(state, { resources: kept, pending_operations: null });
  });

  it("has no reference to them, and no pending operation on them", async () => {
    const needing = (...urns: string[]): StateResource =>
      resource("Command", "ready", { dependencies: urns, propertyDependencies: { triggers: urns } });
    const state = {
      resources: [staying, leaving, needing(staying.urn, leaving.urn)],
      pending_operations: [{ resource: leaving }, { resource: staying }, {}],
    };
    assert.deepEqual(await without(state), {
      resources: [staying, needing(staying.urn)],
      pending_operations: [{ resource: staying }, {}],
    });
  });

  it("keeps another cluster's resources on that host", async () => {
    const other = { ...leaving, urn: leaving.urn.replace("::c/", "::d/") };
    assert.deepEqual((await without({ resources: [leaving, other] })).resources, [other]);
  });
});
