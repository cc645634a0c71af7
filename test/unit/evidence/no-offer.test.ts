import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { Evidence, MesosState } from "../../../automation/observation/evidence/evidence";
import type { JsonFields } from "../../../automation/observation/exchange/message";
import { acknowledge, call, event, gap, type Sent, update } from "../claims/wire";
import { evidence, logLines, recorded } from "./fixtures";

// The test runs from second 10 to 20.

const scalars = (amounts: Record<string, number>) =>
  Object.entries(amounts).map(([name, value]) => ({ name, scalar: { value } }));
const room = { cpus: 1, mem: 512 };
const plain = { resources: room, unreserved_resources: room };
const withGpus = { ...plain, resources: { ...room, gpus: 2 } };
const reservedFor = (role: string) => ({ resources: room, reserved_resources: { [role]: room } });
const inRegion = (name: string) => ({ domain: { fault_domain: { region: { name } } } });
const quota = (role: string, values: Record<string, number>) =>
  Object.fromEntries(
    Object.entries(values).map(([name, value]) => [
      `allocator/mesos/quota/roles/${role}/resources/cpus/${name}`,
      value,
    ]),
  );

const subscribe = (info: JsonFields = {}, second = 11, framework = "f1", more: JsonFields = {}): Sent[] => [
  call(second, "SUBSCRIBE", { framework_info: { name: "web", ...info }, ...more }),
  event(second, "SUBSCRIBED", {}, { framework }),
];
const able = (type: string) => ({ capabilities: [{ type }] });
const twoRoles = { ...able("MULTI_ROLE"), roles: ["db", "web"] };
const offer = (amounts: Record<string, number> = room, role = "", second = 11): Sent =>
  event(second, "OFFERS", {
    offers: [{ id: { value: `o${second}` }, allocation_info: { role }, resources: scalars(amounts) }],
  });
const decline = (seconds: number): Sent =>
  call(11, "DECLINE", { offer_ids: [{ value: "o11" }], filters: { refuse_seconds: seconds } });
const launch = (cpus: number): Sent =>
  call(11, "ACCEPT", {
    offer_ids: [{ value: "o11" }],
    operations: [{ launch: { task_infos: [{ task_id: { value: "t" }, resources: scalars({ cpus }) }] } }],
  });
const reaches = (state: string): Sent[] => [update(12, "t", state), acknowledge(12, "t", state)];
const suppress = call(12, "SUPPRESS");

function scene(
  wire: Sent[],
  state: MesosState = { slaves: [plain] },
  metrics = {},
  complaint = "no offer came",
): Evidence {
  const usual = evidence().test!;
  const test = { ...usual, outcome: { ...usual.outcome!, complaint }, lines: logLines(complaint) };
  return recorded(wire, { test, nodes: { "master-1": { state, metrics } } });
}

const onlyFact = /^the framework web got no offer$/;

const found: readonly (readonly [what: string, Evidence, RegExp])[] = [
  [
    "a REVIVE that was lost",
    scene(
      [...subscribe(), offer(), decline(3600), call(13, "REVIVE", {}, { arrived: false })],
      undefined,
      {},
      "",
    ),
    /its REVIVE was lost, so its filter of 3600 s stayed in force\n {2}repeat REVIVE [^\n]*$/,
  ],
  [
    "GPUs",
    scene(subscribe(), { slaves: [withGpus] }, {}, ""),
    /no offer\n {2}agents with GPUs need the capability GPU_RESOURCES/,
  ],
  [
    "a remote region",
    scene(subscribe(), { ...inRegion("east"), slaves: [{ ...plain, ...inRegion("west") }] }),
    /another region need the capability REGION_AWARE/,
  ],
  [
    "agents that are closed for different reasons",
    scene([...subscribe(), offer({ disk: 10 })], { slaves: [withGpus, reservedFor("db")] }),
    /no offer with cpus or mem\n.*GPU_RESOURCES[^]*its role is \*, but the CPUs are reserved for db/,
  ],
  [
    "another role's guarantee",
    scene([...subscribe(), offer({ mem: 512 })], undefined, quota("db", { guarantee: 1 })),
    /no offer with cpus\n {2}Mesos holds resources back for a quota: cpus:1 for db/,
  ],
  [
    "a quota that the framework's tasks have used up",
    scene(
      [...subscribe({ role: "db" }), offer(), launch(0.5), ...reaches("RUNNING")],
      undefined,
      quota("db", { guarantee: 0.5 }),
    ),
    /no further offer\n {2}the role db has reached its quota of cpus:0\.5/,
  ],
  [
    "a limit that another framework has used up",
    scene(subscribe({ role: "db" }), undefined, quota("db", { limit: 0.5, offered_or_allocated: 0.5 })),
    /no offer\n {2}the role db has reached its quota/,
  ],
  [
    "a role that was suppressed from the start",
    scene([...subscribe(twoRoles, 11, "f1", { suppressed_roles: ["db"] }), offer(room, "web")]),
    /no offer for its role db\n {2}it suppressed offers/,
  ],
  [
    "a suppression after the last task",
    scene([...subscribe(), offer(), launch(0.1), ...reaches("FINISHED"), suppress]),
    /no further offer\n {2}it suppressed offers/,
  ],
  [
    "a suppression beside a running task",
    scene([...subscribe(), offer(), launch(0.1), ...reaches("RUNNING"), suppress]),
    /it suppressed offers/,
  ],
  [
    "a long filter",
    scene([...subscribe(), offer(), decline(3600)]),
    /no further offer\n.* a filter of 3600 s/,
  ],
  ["an empty list of roles", scene(subscribe(able("MULTI_ROLE"))), /no offer\n.* lists no roles/],
  ["nothing that Mesos shows", scene(subscribe()), onlyFact],
  ["GPUs on only one of the agents", scene(subscribe(), { slaves: [withGpus, plain] }), onlyFact],
  [
    "GPUs that the framework may have",
    scene(subscribe(able("GPU_RESOURCES")), { slaves: [withGpus] }),
    onlyFact,
  ],
  [
    "GPUs that are not filtered",
    scene(subscribe(), { slaves: [withGpus], flags: { filter_gpu_resources: "false" } }),
    onlyFact,
  ],
  [
    "a reservation of the role's parent",
    scene(subscribe({ role: "db/a" }), { slaves: [reservedFor("db")] }),
    onlyFact,
  ],
  [
    "a quota that leaves a whole agent",
    scene(subscribe(), { slaves: [plain, plain] }, quota("db", { guarantee: 1 })),
    onlyFact,
  ],
  [
    "one of two roles",
    scene([...subscribe(twoRoles), offer(room, "web")]),
    /^the framework web got no offer for its role db$/,
  ],
];

const badOption = "Error: Unrecognized option: --mater";
const failsOtherwise = (wire: Sent[], complaint = badOption, metrics = {}) =>
  scene(wire, undefined, metrics, complaint);

const lookalikes: readonly (readonly [what: string, Evidence])[] = [
  [
    "a filter, if the failure names a folder",
    failsOtherwise([...subscribe(), offer(), decline(3600)], "no src/test/resources/a.json"),
  ],
  ["a build that says how long it took", failsOtherwise(subscribe(), "BUILD FAILED in 12s")],
  ["an idle framework's filter", failsOtherwise([...subscribe(), offer(), decline(3600)])],
  [
    "an idle framework's filter in a test that timed out",
    failsOtherwise([...subscribe(), offer(), decline(3600)], "timed out"),
  ],
  [
    "an idle framework's suppression",
    failsOtherwise([...subscribe(), offer(), launch(0.1), ...reaches("FINISHED"), suppress]),
  ],
  ["one from the start", failsOtherwise(subscribe({}, 11, "f1", { suppressed_roles: ["*"] }), "timed out")],
  ["a framework without offers in a test that waited for nothing", failsOtherwise(subscribe())],
  [
    "a quota that fits the framework's tasks",
    failsOtherwise(
      [...subscribe({ role: "db" }), offer(), launch(0.5), ...reaches("RUNNING")],
      badOption,
      quota("db", { guarantee: 0.5 }),
    ),
  ],
  ["a test that ends as soon as it has subscribed", scene(subscribe({}, 19.9))],
  ["a framework that tears itself down at once", scene([...subscribe(), call(11, "TEARDOWN")])],
  ["a framework that had subscribed before the test", scene(subscribe({ id: { value: "f1" } }))],
  ["an earlier case's framework", failsOtherwise([...subscribe({}, 10, "f0"), ...subscribe(), offer()])],
  [
    "a suppression that was revived",
    scene([...subscribe(), offer(), decline(3600), suppress, call(13, "REVIVE")]),
  ],
  ["a filter of the usual length", scene([...subscribe(), offer(), { ...decline(5), second: 16 }])],
  ["a filter that has expired", scene([...subscribe(), offer(), decline(6)])],
  [
    "a filter just before the test failed",
    scene([...subscribe(), offer(), { ...decline(3600), second: 19 }]),
  ],
  [
    "a suppression while a task runs",
    failsOtherwise([...subscribe(), offer(), launch(0.1), ...reaches("RUNNING"), suppress]),
  ],
  [
    "a suppression after a failed task",
    scene([...subscribe(), offer(), launch(0.1), ...reaches("FAILED"), suppress]),
  ],
  [
    "a quota whose task has finished",
    scene(
      [...subscribe({ role: "db" }), offer(), launch(0.5), ...reaches("FINISHED")],
      undefined,
      quota("db", { guarantee: 0.5 }),
    ),
  ],
  [
    "a test that exited with 0",
    recorded(subscribe(), {
      test: { ...evidence().test!, outcome: { code: 0, signal: undefined, timedOut: false } },
    }),
  ],
  ["a record with a gap", { ...scene([]), exchange: { ...scene(subscribe()).exchange!, gaps: [gap] } }],
];

describe("the cause for a framework without offers", () => {
  for (const [what, one, expected] of found)
    it(`describes ${what}`, () => {
      const { id, text } = likelyCause(one);
      assert.equal(id, "no-offer", text);
      assert.match(text, expected);
      // The summary indents each line by two more columns.
      for (const line of text.split("\n")) assert.ok(line.length <= 78, line);
    });

  for (const [what, one] of lookalikes)
    it(`is not given for ${what}`, () =>
      assert.notEqual(likelyCause(one).id, "no-offer", likelyCause(one).text));

  it("blames nothing on the offers that an idle framework declined, whatever it logged", () => {
    const idle = failsOtherwise([...subscribe(), offer(), decline(120)]);
    const lines = logLines("Declining offer: no resources needed, waiting", badOption);
    assert.equal(likelyCause({ ...idle, test: { ...idle.test!, lines } }).id, "unknown");
  });

  it("needs no record if the master's state shows that no agent was open", () => {
    const state = { slaves: [withGpus], completed_frameworks: [{ name: "web", capabilities: [] }] };
    const unrecorded = (complaint: string) =>
      likelyCause({ ...scene([], state, {}, complaint), exchange: undefined });
    assert.match(
      unrecorded("timed out").text,
      /^the framework web can get no offer for a task\n.*GPU_RESOURCES/,
    );
    assert.equal(unrecorded(badOption).id, "unknown");
  });
});
