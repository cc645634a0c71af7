import assert from "node:assert/strict";
import { keepInProject } from "../../../automation/clusters/machines/project";
import { deleteLocalRecords } from "../../../automation/clusters/removal/remove-cluster";
import { tidyProject } from "../../../automation/runs/machines/cloud-garbage";
import * as google from "../../../core/gcp/google-apis";
import {
  type CloudKind,
  type CloudResource,
  parseStamp,
  type Stamp,
  stampOf,
  stampText,
} from "../../../core/gcp/stamp";
import { newIdentity } from "../../../core/lifetime/ownership";
import { accountId } from "../../../core/placement/gcp";
import * as plugins from "../../../core/pulumi/plugins";
import * as stacks from "../../../core/pulumi/stack";
import { holdCluster } from "../../../core/records/holds/hold";
import type { ClusterRecord } from "../../../core/records/record-kinds";
import { ownProcess } from "../../../core/system/process-name";
import { replace } from "../../helpers/replace";
import { useEnv } from "../../helpers/scratch";
import { dead, type Mishaps, useRemoval } from "../clusters/run-gc";
import { useFakeMachine } from "../fake/machine";
import { future, past, poolRecord } from "../state/fixtures";

const pool = "hosts-1a2b3c4d";
const network = `mesos-${pool}-abcdef`;
const ownership = {
  run: "5e6f7a8b",
  cell: "hosts",
  expires: future,
  owner: "42.7@boot-1",
  creator: "jane@laptop",
};

type Resource = Omit<CloudResource, "path">;

/** Returns the resources of a pool, by default that of a dead runner on this machine. */
function resources(change: Partial<Stamp> = {}): Resource[] {
  const ours = { ...ownership, ...newIdentity(), owner: dead };
  const description = stampText({ ...stampOf(network, ours), ...change });
  return [
    { kind: "machine", name: `${network}-h1`, labels: { "mesos-matrix-cluster": pool }, networks: [network] },
    { kind: "network", name: network, description },
    { kind: "subnetwork", name: network, description },
    { kind: "firewall rule", name: `${network}-ssh`, description: `ssh; ${description}` },
    { kind: "service account", name: accountId(network), description },
  ];
}

const collections: Readonly<Record<CloudKind, string>> = {
  machine: "/aggregated/instances",
  network: "/global/networks",
  subnetwork: "/aggregated/subnetworks",
  "firewall rule": "/global/firewalls",
  "service account": "/serviceAccounts",
};

/** Answers a request to Google's APIs for a project that has these resources. A list has one on each page. */
function answer(all: Resource[], url: string, body?: object, method?: string): object {
  const [path, page = 0] = url.split("?pageToken=");
  const operation = { selfLink: "/operation", status: "DONE" };
  const pathOf = ({ kind, name }: Resource): string =>
    `${collections[kind]}/${name}${kind === "service account" ? "@p.example" : ""}`;
  if (method === "PATCH")
    Object.assign(
      all.find((one) => pathOf(one) === path)!,
      body,
    );
  if (method === "DELETE") {
    const [one] = all.filter((each) => pathOf(each) === path);
    if (one === undefined) throw new google.GoogleError("not found", 404);
    const users = { network: ["machine", "subnetwork", "firewall rule"], subnetwork: ["machine"] }[
      one.kind as string
    ];
    if (all.some(({ kind }) => users?.includes(kind))) throw new google.GoogleError("in use", 400);
    all.splice(all.indexOf(one), 1);
  }
  if (method !== undefined || path === operation.selfLink) return operation;
  const [one, next] = all.filter(({ kind }) => collections[kind] === path).slice(Number(page));
  if (one === undefined) return {};
  const networkInterfaces = one.networks?.map((name) => ({ network: `https://google/networks/${name}` }));
  const items = [{ ...one, selfLink: `https://google/projects/p${pathOf(one)}`, networkInterfaces }];
  const nextPageToken = next && `${Number(page) + 1}`;
  if (one.kind === "service account") return { accounts: [{ ...one, email: `${one.name}@p.example` }] };
  const [, aggregated] = path!.split("/aggregated/");
  return { items: aggregated ? { empty: {}, zone: { [aggregated]: items } } : items, nextPageToken };
}

describe("the stamp in a Google Cloud description", () => {
  it("is read in the form in which it was first released", () => {
    const text = `mesos-matrix network=${network} run=5e6f7a8b expires=${future} owner=42.7@boot-1 creator=jane@laptop`;
    assert.equal(stampText(stampOf(network, ownership)), text);
    const { cell: _, ...stored } = ownership;
    assert.deepEqual(parseStamp(text), { ...stored, network, kept: false, isOfProgram: false });
  });

  it("fits a service account, and still shows a program's stack if the creator is cut off", () => {
    const creator = `jöhn${"x".repeat(300)}${newIdentity("acme/infra/dev").creator}`;
    const text = stampText(stampOf(network, { run: "Run 1", cell: "c", expires: undefined, creator }));
    assert.equal(Buffer.byteLength(text), 256);
    const { run, expires, isOfProgram } = parseStamp(text) ?? {};
    assert.deepEqual([run, expires, isOfProgram], ["Run-1", undefined, true]);
  });
});

describe("gc in a Google Cloud project", () => {
  const machine = useFakeMachine();
  const gc = useRemoval(machine, "gc");
  useEnv(() => ({ GOOGLE_PROJECT: "selected" }));
  let inProject: Resource[];
  let visited: string[];
  let refusal: RegExp | undefined;

  beforeEach(() => {
    [inProject, visited, refusal] = [resources(), [], undefined];
    replace(plugins, "installPlugins", () => undefined);
    replace(plugins, "isInstalled", () => true);
    replace(stacks, "inScratchProgram", () => ({ accessToken: "dummy" }));
    replace(google, "googleApis", (project) => {
      visited.push(project);
      const call = <Answer>(url: string, body?: object, method?: string): Promise<Answer> =>
        Promise.try(() => {
          if (refusal?.test(`${method ?? "GET"} ${url}`)) throw new google.GoogleError("denied", 403);
          return answer(inProject, url, body, method) as Answer;
        });
      return { project, compute: call, iam: call };
    });
  });

  function record(change: Partial<ClusterRecord>): void {
    const { run, cell } = ownership;
    const own = { name: pool, project: "recorded", ownership: { run, cell, expires: future } };
    machine.record(poolRecord(undefined, { ...own, ...change }));
  }

  const elsewhere = { owner: ownership.owner, creator: ownership.creator };
  const lasting = { owner: undefined, expires: past };
  const withoutMachine = (change: Partial<Stamp>): Resource[] => resources(change).slice(1);
  const withRule = (change: Partial<Stamp>, all: Resource[]): Resource[] =>
    all.with(3, resources(change)[3]!);
  const stranger = { kind: "machine", name: `${network}-h2`, networks: [network] } as const;
  const ofGcpHosts = stampOf(network, { run: "r", cell: "c", expires: past });
  const ofCli = stampOf(network, { run: "r", cell: "c", expires: past, creator: "jane@laptop" });
  const otherRun = { ownership: { run: "other", cell: "c", expires: future }, kept: true };
  const cases: [what: string, output: RegExp, Resource[], Partial<ClusterRecord>?][] = [
    [
      "the pool of a dead runner",
      /removed: .*is dead \(1 machine, 1 network, 1 subnetwork, 1 firewall rule and 1 service account in/,
      resources(),
    ],
    ["what is left of it without its network", /removed: .*\(1 service account in/, resources().slice(-1)],
    ["a pool whose name another run has kept", /removed: .*is dead/, resources(), otherRun],
    ["an expired pool from elsewhere", /removed: it expired/, resources({ ...elsewhere, expires: past })],
    [
      "an expired pool that was kept",
      /removed: it expired/,
      resources({ owner: ownProcess(), expires: past, kept: true }),
    ],
    [
      "an expired cluster without machines",
      /removed: it expired/,
      withoutMachine({ ...ofCli, owner: undefined }),
    ],
    [
      "the expired pool of a live runner",
      /stays: .*alive/,
      resources({ owner: ownProcess(), expires: past }),
    ],
    ["a pool from elsewhere", /stays: .*jane@laptop may use it until/, resources(elsewhere)],
    ["a pool from a clone of this machine", /stays: .*may use it/, resources({ creator: "jane@clone" })],
    ["a pool with an unreadable expiry", /stays: .*may use it/, resources({ ...elsewhere, expires: "soon" })],
    ["a pool whose rule says that it is kept", /stays: it is kept/, withRule({ kept: true }, resources())],
    [
      "a pool whose ssh rule has a later ttl",
      /stays: .*until 2999/,
      withRule(elsewhere, resources({ ...elsewhere, expires: past })),
    ],
    ["a pool that is recorded as kept", /stays: it is kept/, resources(), { kept: true }],
    ["a pool that is recorded as extended", /stays: it is kept/, resources(), { extended: future }],
    ["a network with someone else's machine", /stays: .*-h2, which we did not/, [...resources(), stranger]],
    ["an expired cluster that has a machine", /stays: .*mesos-matrix down/, resources(lasting)],
    ["an expired cluster whose stack is here", /stays: .*mesos-matrix down/, withoutMachine(lasting), {}],
    ["a cluster without an expiry", /stays: .*down/, withoutMachine({ ...lasting, expires: undefined })],
    [
      "the expired network of a GcpHosts",
      /stays: .*pulumi destroy/,
      withoutMachine({ ...ofGcpHosts, owner: undefined, creator: undefined }),
    ],
    ["a copy of our description", /^$/, resources().map((one) => ({ ...one, name: `${one.name}-copy` }))],
    [
      "names like ours without a stamp",
      /^$/,
      resources().map((one) => ({ ...one, description: "mesos-matrix" })),
    ],
    [
      "an earlier release's stack with a new subnetwork",
      /^$/,
      resources().with(1, { kind: "network", name: network }),
    ],
  ];
  for (const [what, output, all, recorded] of cases) {
    const removes = output.source.startsWith("removed");
    it(`${removes ? "removes" : "leaves"} ${what}`, async () => {
      inProject = [...all];
      if (recorded) record(recorded);
      const { stdout, removed, code } = await gc("--project chosen");
      assert.match(stdout, output);
      assert.deepEqual([inProject, removed, code], [removes ? [] : all, [], 0]);
    });
  }

  const requests: [args: string, projects: string, resourcesLeft: number, code: number, Mishaps?][] = [
    ["", "recorded,selected", 0, 0],
    [`--run ${ownership.run}`, "recorded", 0, 0],
    ["--run other", "", 5, 0],
    ["--project chosen --run other", "chosen", 5, 0],
    ["--project chosen --dry-run", "chosen", 5, 0],
    ["--project chosen", "chosen", 5, 130, { isInterrupted: true }],
    ["--project chosen", "chosen", 0, 1, { left: ["its stack"] }],
  ];
  for (const [args, projects, left, exitCode, mishaps] of requests)
    it(`with "${args}" visits [${projects}], and leaves ${left} resources`, async () => {
      record({});
      const { removed, code } = await gc(args, mishaps);
      assert.deepEqual([visited.join(), inProject.length, code], [projects, left, exitCode]);
      assert.deepEqual(removed, inProject.length === 0 ? [pool] : []);
    });

  it("leaves a pool that a command is using", async () => {
    record({});
    using _hold = holdCluster(pool, "update");
    assert.match((await gc("--project chosen")).stdout, /stays: process \d+ is using it/);
    assert.equal(inProject.length, 5);
  });

  it("leaves a pool that a run has kept, even without this machine's record", async () => {
    inProject.push({ ...inProject[1]!, kind: "firewall rule", name: `${network}-inside` });
    record({});
    assert.equal(await keepInProject(pool), undefined);
    deleteLocalRecords(pool);
    assert.match((await gc("--project chosen")).stdout, /stays: it is kept/);
  });

  it("keeps the stack, and fails, if Google refuses a deletion", async () => {
    record({});
    refusal = /DELETE .*firewalls/;
    const { stdout, removed, code } = await gc();
    assert.match(stdout, /could not be removed: .*the removal failed: .*denied/s);
    assert.deepEqual([removed, code], [[], 1]);
  });

  it("fails if it cannot list a project only if the user has named that", async () => {
    refusal = /GET/;
    const { code, stderr } = await gc("--project chosen");
    assert.match(`${code} ${stderr}`, /^3 .*project chosen could not be listed/s);
    assert.match((await gc()).stderr, /project selected could not be listed/);
  });

  for (const [what, all, left, expected] of [
    ["removes a dead runner's pool", resources(), 0, /of another run: removed/],
    ["names a pool that may be abandoned", resources(elsewhere), 5, /of another run: stays/],
    ["is silent about a live runner's pool", resources({ owner: ownProcess() }), 5, /^$/],
    ["leaves an expired cluster to gc", withoutMachine(lasting), 4, /^$/],
  ] as const)
    it(`is also part of a run, which ${what}`, async () => {
      inProject = [...all];
      const lines: string[] = [];
      const { signal } = new AbortController();
      await tidyProject("p", { onProgress: (line) => void lines.push(line), signal, giveUp: signal });
      assert.match(lines.join(), expected);
      assert.equal(inProject.length, left);
    });
});
