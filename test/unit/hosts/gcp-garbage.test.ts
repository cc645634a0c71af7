import assert from "node:assert/strict";
import { judgeStamped } from "../../../core/lifetime/garbage";
import { accountId } from "../../../core/placement/gcp";
import { cloudGroups, type CloudResource, contentsOfGroup } from "../../../core/gcp/groups";
import { parseStamp, type Stamp, stampOf, stampText } from "../../../core/gcp/stamp";
import type { Liveness } from "../../../core/system/process-name";
import type { ClusterRecord } from "../../../core/records/record-kinds";

const network = "mesos-hosts-1a2b3c4d-abcdef";
const past = "2027-01-01T00:00:00.000Z";
const now = "2027-01-02T00:00:00.000Z";
const future = "2027-01-03T00:00:00.000Z";
const ownership = {
  run: "5e6f7a8b",
  cell: "hosts",
  expires: future,
  owner: "42.7@boot-1",
  creator: "jane@laptop",
};

function resources(change: Partial<Stamp> = {}): CloudResource[] {
  const description = stampText({ ...stampOf(network, ownership), ...change });
  const labels = { "mesos-matrix-cluster": "hosts-1a2b3c4d" };
  return [
    { kind: "machine", name: `${network}-h1`, path: "", labels, networks: [network] },
    { kind: "network", name: network, path: "", description },
    { kind: "subnetwork", name: network, path: "", description },
    { kind: "firewall rule", name: `${network}-ssh`, path: "", description: `ssh; ${description}` },
    { kind: "service account", name: accountId(network), path: "", description },
  ];
}

describe("the stamp in a Google Cloud description", () => {
  it("is read in the form in which it was first released", () => {
    const text = `mesos-matrix network=${network} run=5e6f7a8b expires=${future} owner=42.7@boot-1 creator=jane@laptop`;
    assert.equal(stampText(stampOf(network, ownership)), text);
    const { cell: _, ...stored } = ownership;
    assert.deepEqual(parseStamp(text), { ...stored, network, kept: false, isOfProgram: false });
  });

  it("fits a service account, and still shows a program's stack if the creator is cut off", () => {
    const creator = `jöhn@${"x".repeat(300)} with the stack acme/infra/dev`;
    const text = stampText(stampOf(network, { run: "Run 1", cell: "c", expires: undefined, creator }));
    assert.equal(Buffer.byteLength(text), 256);
    const { run, expires, isOfProgram } = parseStamp(text) ?? {};
    assert.deepEqual([run, expires, isOfProgram], ["Run-1", undefined, true]);
  });
});

describe("our resources in a Google Cloud project", () => {
  const contents = (all: CloudResource[]): string[] => cloudGroups(all).map(contentsOfGroup);

  it("are grouped by their network, even once that is deleted", () => {
    assert.deepEqual(contents(resources()), [
      "1 machine, 1 network, 1 subnetwork, 1 firewall rule and 1 service account",
    ]);
    assert.deepEqual(contents(resources().slice(-1)), ["1 service account"]);
  });

  it("expire as their ssh rule says, whose stamp follows a change of ttl", () => {
    const description = stampText(stampOf(network, { ...ownership, lifetime: {} }));
    const all = resources().map((one) => (one.kind === "firewall rule" ? { ...one, description } : one));
    assert.deepEqual(
      cloudGroups(all).map(({ stamp }) => stamp.expires),
      [undefined],
    );
  });

  it("exclude a copy of our description, and a name like ours without one", () => {
    assert.deepEqual(contents(resources().map((one) => ({ ...one, name: `${one.name}-copy` }))), []);
    assert.deepEqual(contents(resources().map((one) => ({ ...one, description: "mesos-matrix" }))), []);
  });

  it("exclude the stack of an earlier release that has replaced its subnetwork since", () => {
    assert.deepEqual(
      contents(resources().map((one) => (one.kind === "network" ? { ...one, description: "" } : one))),
      [],
    );
  });
});

describe("gc in a Google Cloud project", () => {
  const lasting = { owner: undefined, expires: past };
  const withoutMachine = (change: Partial<Stamp>): CloudResource[] => resources(change).slice(1);
  const stranger = { kind: "machine", name: `${network}-h2`, path: "", networks: [network] } as const;
  const keptRule = resources({ kept: true }).slice(3, 4);
  const cases: [string, boolean, RegExp, CloudResource[], Liveness, Partial<ClusterRecord>?][] = [
    ["the pool of a dead runner", true, /process 42, is dead/, resources(), "dead"],
    ["an expired pool from elsewhere", true, /expired/, resources({ expires: past }), "elsewhere"],
    ["an expired pool that was kept", true, /expired/, resources({ expires: past, kept: true }), "dead"],
    ["an expired cluster without machines", true, /expired/, withoutMachine(lasting), "dead"],
    ["the expired pool of a live runner", false, /alive/, resources({ expires: past }), "lives"],
    ["a pool from elsewhere", false, /jane@laptop may use it until/, resources(), "elsewhere"],
    [
      "a pool from a clone of this machine",
      false,
      /may use it/,
      resources({ creator: "jane@clone" }),
      "dead",
    ],
    ["a pool with an unreadable expiry", false, /may use it/, resources({ expires: "soon" }), "elsewhere"],
    ["a pool whose rule says that it is kept", false, /kept/, [...resources(), ...keptRule], "dead"],
    ["a pool that is recorded as kept", false, /kept/, resources(), "dead", { kept: true }],
    ["a pool that is recorded as extended", false, /kept/, resources(), "dead", { extended: future }],
    [
      "a network with someone else's machine",
      false,
      /-h2, which we did not/,
      [...resources(), stranger],
      "dead",
    ],
    ["an expired cluster that has a machine", false, /mesos-matrix down/, resources(lasting), "dead"],
    [
      "an expired cluster whose stack is here",
      false,
      /mesos-matrix down/,
      withoutMachine(lasting),
      "dead",
      {},
    ],
    [
      "a cluster without an expiry",
      false,
      /down/,
      withoutMachine({ ...lasting, expires: undefined }),
      "dead",
    ],
    [
      "a program's cluster",
      false,
      /pulumi destroy/,
      withoutMachine({ ...lasting, isOfProgram: true }),
      "dead",
    ],
  ];
  for (const [what, remove, why, all, life, record] of cases)
    it(`${remove ? "removes" : "leaves"} ${what}`, () => {
      const here = { record: record as ClusterRecord | undefined, creator: "jane@laptop" };
      const decision = judgeStamped(cloudGroups(all)[0]!, here, new Date(now), () => life);
      assert.equal(decision.remove, remove);
      assert.match(decision.why, why);
    });
});
