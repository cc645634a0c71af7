// Programs on Pulumi's mocks. test/release/library-updates.test.ts runs them with Pulumi itself.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { mock } from "node:test";
import { setImmediate } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { plannedCluster } from "../../../components/cluster";
import * as clusterArgs from "../../../components/cluster-args";
import * as mockedCluster from "../../../components/program/mocked-cluster";
import { prepareCluster } from "../../../components/index";
import { guardStack } from "../../../components/program/data-guard";
import { planInProgram } from "../../../components/program/plan-in-program";
import { notesVariable, readNotes } from "../../../components/program/preview-notes";
import * as wait from "../../../core/base/wait";
import { expiryIn, ownershipIn } from "../../../core/model/identity";
import { LABEL } from "../../../core/model/labels";
import { clusterType, guardOwner, removalVariable } from "../../../core/model/logical-names";
import type { ClusterPlan } from "../../../core/model/plan";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { refreshVariable } from "../../../core/model/update-variables";
import { programPlace, programPlan, programRegistry } from "../../../core/records/program-record";
import { consentIn } from "../../helpers/consent";
import { replace } from "../../helpers/replace";
import { graphOf, type MockStack, type Registered } from "../../helpers/resource-graph";
import { withEnv } from "../../helpers/with-env";
import { json } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";
import { specOf } from "../plan/edits";
import { labelList, resource } from "../state/fixtures";

interface Program extends MockStack {
  /** The labels in the stack's config. */
  readonly configured?: object;
  readonly hasComponent?: boolean;
  /** The resource name of the component. */
  readonly component?: string;
  readonly first?: () => void;
  /** The outputs of the containers, by node. */
  readonly containers?: () => object;
}

interface Created {
  readonly resources: readonly Registered[];
  readonly plan: ClusterPlan;
}

const twoAgents = { agents: [{ count: 2, resources: "cpus:1;mem:512" }] };
const web = { id: "/web", container: { docker: { image: "nginx" } } };
const onHost = { target: { kind: "ssh", hosts: ["192.0.2.1"] }, marathon: "1.8.244", apps: [web] };

const logs: string[] = [];

/** Plans in a program, and returns the result and the log. */
async function inProgram(
  settings: object,
  { configured = {}, hasComponent, component: name = "mesos", first, containers, ...stack }: Program = {},
) {
  logs.length = 0;
  let args!: clusterArgs.ResourceArgs;
  let cluster!: pulumi.Resource;
  const program = async (): Promise<void> => {
    first?.();
    cluster = new pulumi.ComponentResource(clusterType, name);
    const component = hasComponent === false ? undefined : { name, cluster };
    args = await planInProgram(specOf(settings), configured, component);
    await args.warnOfDrift?.({ ...containers?.() }, pulumi.output("master-1"));
  };
  await graphOf(program, {}, undefined, stack);
  return { args, cluster, log: logs.join("\n") };
}

/** Declaring a cluster's resources is slow, so tests share the stacks. */
const created: Record<string, Created> = {};

async function firstUpdate(spec: ClusterSpec, labels: object): Promise<Created> {
  let plan!: ClusterPlan;
  const resources = await graphOf(async () => {
    const { update: _, warnOfDrift: __, ...args } = await planInProgram(spec, labels);
    plannedCluster(spec.name, { ...args, shortDiff: false });
    plan = args.plan;
  });
  return { resources, plan };
}

function withoutPlan(resources: readonly Registered[]): Registered[] {
  return resources.filter(({ type, urn }) => type !== clusterType && !urn.includes("StoredPlan"));
}

/** Pulumi reports what a program rejects with after its end. In a test, Mocha would. */
function catchingRejections(listener: (error: unknown) => void): Disposable {
  const others = process.listeners("unhandledRejection");
  process.removeAllListeners("unhandledRejection").on("unhandledRejection", listener);
  return {
    [Symbol.dispose]() {
      process.off("unhandledRejection", listener);
      for (const one of others) process.on("unhandledRejection", one);
    },
  };
}

describe("planning in a Pulumi program", () => {
  const machine = useFakeMachine("test");
  beforeEach(() => {
    machine.hasImages = true;
    for (const level of ["info", "warn"] as const)
      mock.method(pulumi.log, level, (line: string) => Promise.resolve(logs.push(`${level}: ${line}`)));
  });

  /** Deploys a cluster as a colleague would, who leaves no record on this machine. */
  async function create(settings: object, labels = {}, name = "test"): Promise<Created> {
    const key = JSON.stringify([settings, labels, name]);
    const stack = (created[key] ??= await firstUpdate({ ...specOf(settings), name }, labels));
    machine.deploy(stack.plan);
    rmSync(machine.at("mesos-matrix/programs"), { recursive: true, force: true });
    return stack;
  }

  const old = { run: "old-run", cell: "old-cell" };
  const config = { run: "configured", expires: "2031-01-01T00:00:00.000Z" };
  const inAnHour = "2030-01-01T01:00:00.000Z";
  const owners = [
    ["a new cluster", {}, undefined, {}, ["stack-test", "test", undefined]],
    ["a new cluster with a ttl", { ttl: "1h" }, undefined, {}, ["stack-test", "test", inAnHour]],
    [
      "a new cluster with labels in the config",
      { ttl: "1h" },
      undefined,
      config,
      ["configured", "test", config.expires],
    ],
    ["an existing cluster that never expires", {}, old, config, ["old-run", "old-cell", undefined]],
    [
      "an existing cluster that expires",
      {},
      { ...old, expires: inAnHour },
      config,
      ["old-run", "old-cell", config.expires],
    ],
  ] as const;
  for (const [title, settings, labels, configured, expected] of owners)
    it(`labels ${title}`, async () => {
      mock.timers.enable({ apis: ["Date"], now: Date.parse("2030-01-01T00:00:00Z") });
      const stack = labels && (await create({}, labels));
      const ownership = ownershipIn((await inProgram(settings, { ...stack, configured })).args.plan);
      assert.deepEqual([ownership.run, ownership.cell, expiryIn(ownership)], expected);
    });

  it("keeps the labels of a cluster without a component, and gives it the program's expiry or ttl", async () => {
    mock.timers.enable({ apis: ["Date"], now: Date.parse("2030-01-01T00:00:00Z") });
    const stack = { ...(await create({}, old)), hasComponent: false, isPreview: true };
    for (const [settings, configured, expected] of [
      [{}, config, config.expires],
      [{ ttl: "1h" }, {}, inAnHour],
    ] as const) {
      const ownership = ownershipIn((await inProgram(settings, { ...stack, configured })).args.plan);
      assert.deepEqual(
        [ownership.run, ownership.expires, expiryIn(ownership)],
        ["old-run", undefined, expected],
      );
    }
  });

  it("warns about a danger and about drift, with the harmless edits below the dangerous ones", async () => {
    const stack = await create(twoAgents);
    machine.engines.local = machine.engines.local!.filter(({ name }) => name !== "test-master-1");
    assert.match(
      (await inProgram({ marathon: "1.8.244" }, stack)).log,
      /^warn: this change to test is dangerous:\n {2}! Remove agent-2[^]*\* Add Marathon[^]*tasks-lost[^]*^warn: master-1 of test is down/m,
    );
  });

  it("warns of a missing node and of moved ports, unless Pulumi is about to create that container", async () => {
    const stack = { ...(await create({})), isPreview: true };
    const warning = async (id: string | undefined, external: number): Promise<string> => {
      const containers = () => ({
        "master-1": { id: pulumi.output(id), ports: pulumi.output([{ external }]) },
      });
      return (await inProgram({}, { ...stack, containers })).log;
    };
    const master = machine.engines.local!.find(({ name }) => name === "test-master-1")!;
    master.ports = { 5050: 4000 };
    assert.match(await warning("id", 3000), /^warn: master-1 of test restarted, so .* old ports/);
    machine.engines.local = machine.engines.local!.filter((one) => one !== master);
    assert.match(await warning("id", 4000), /^warn: master-1 of test is down/m);
    assert.doesNotMatch(await warning(undefined, 4000), /is down/);
  });

  const withRows = { containers: { db: { image: "postgres:16", volumes: ["rows:/data"] } } };
  const confirming = (code: string) => () => pulumi.runtime.setAllConfig({ "mesos-matrix:confirm": code });

  it("refuses to delete stored data, unless the config has the code of this update or lists the danger", async () => {
    const stack = await create(withRows);
    machine.engines.local!.find(({ name }) => name === "test-db")!.files = { "/data/rows": "" };
    const { log } = await inProgram({}, { ...stack, isPreview: true });
    assert.match(log, /^warn: this change to test is dangerous:[^]*will refuse to delete stored data/m);
    const code = consentIn(log)!;
    const refused = (error: Error): boolean =>
      error.message.startsWith("this change to test deletes stored data, so it was refused:\n") &&
      consentIn(error.message) === code;
    await assert.rejects(inProgram({}, stack), refused);
    await assert.rejects(inProgram({ confirm: ["container-data-loss"] }, stack), refused);
    await assert.rejects(inProgram({}, { ...stack, first: confirming("test.00000000") }), refused);
    await inProgram({}, { ...stack, first: confirming(code) });
    await inProgram({ confirm: ["data-deleted"] }, stack);
  });

  it("refuses a new name for its component's cluster before it creates the new one", async () => {
    const { resources } = await create({}, {}, "old");
    await assert.rejects(
      inProgram({}, { resources, component: "old" }),
      /deletes stored data[^]*to keep it, set name: old/,
    );
  });

  it("asks for no second consent at its end for a cluster whose new name is confirmed", async () => {
    const { resources } = await create({}, {}, "old");
    const program = { resources, isPreview: true, first: () => guardStack(Promise.resolve([])) };
    for (const component of ["old", "another"]) {
      const { log } = await inProgram({ confirm: ["data-deleted"] }, { ...program, component });
      assert.equal(log.includes("no longer declares"), component !== "old");
    }
  });

  describe("that has left out some of its stack", () => {
    /** Runs a program to its end, and returns its guards, its log and the failure that Pulumi would report. */
    async function finish(declares: boolean, stack: MockStack, code = "") {
      logs.length = 0;
      replace(mockedCluster, "isMocked", () => false);
      replace(pulumi.log, "error", (line) => void logs.push(`error: ${line}`));
      let failure: unknown;
      using _mocha = catchingRejections((error) => (failure = error));
      const program = async (): Promise<void> => {
        confirming(code)();
        const args = await prepareCluster(specOf({}));
        if (declares) plannedCluster("test", { ...args, shortDiff: false });
      };
      const graph = await graphOf(program, {}, undefined, stack);
      await setImmediate();
      const guards = graph.filter(({ urn }) => urn.includes(guardOwner));
      return { guards, names: guards.map(({ name }) => name).sort(), log: logs.join("\n"), failure };
    }

    it("is refused the deletion of those volumes, unless the config has the code that a preview prints", async () => {
      const stack = await create({});
      const preview = await finish(false, { ...stack, isPreview: true });
      assert.match(preview.log, /^warn: the program no longer declares test-agent-1-work.* of test/m);
      const refused = await finish(false, stack, "test.00000000");
      assert.match(String(refused.failure), /the update was refused/);
      assert.deepEqual(
        [consentIn(refused.log), refused.names],
        [consentIn(preview.log), ["clusters", "refusal", "volumes"]],
      );
      const { failure, names } = await finish(false, stack, consentIn(preview.log));
      assert.deepEqual([preview.failure, failure, names], [undefined, undefined, ["clusters", "volumes"]]);
      machine.engines = {};
      const later = await finish(
        false,
        { ...(await create({}, old)), isPreview: true },
        consentIn(preview.log),
      );
      assert.match(later.log, /no longer declares/, "the code fits no later cluster of that name");
    });

    it("is not refused the volume of an agent that its plan removes", async () => {
      const { failure, log } = await finish(true, { ...(await create(twoAgents)), isPreview: true });
      assert.deepEqual([failure, log.includes("no longer declares")], [undefined, false]);
    });

    it("cannot delete the guards, which come before every volume, without consent or a destroy", async () => {
      const stack = await create({});
      const { guards, log, failure } = await finish(true, stack);
      assert.deepEqual([log, failure, guards.length], ["", undefined, 2]);
      for (const { options } of guards) {
        assert.equal((options.dependsOn as unknown[]).length, stack.plan.volumes.length);
        assert.ok(options.deletedWith);
      }
      const { delete: script, environment } = guards[0]!.inputs as { delete: string; environment: object };
      machine.program("bin/ps", '#!/bin/sh\necho "$PARENT"');
      const allows = (PARENT: string, consent = ""): boolean => {
        const env = { ...process.env, ...environment, PARENT, [removalVariable]: consent };
        return spawnSync("sh", ["-c", script], { env }).status === 0;
      };
      assert.deepEqual(
        [
          allows("pulumi up -m destroy"),
          allows("pulumi up", "other"),
          allows("pulumi up", "test"),
          allows("/bin/pulumi -e destroy"),
        ],
        [false, false, true, true],
      );
    });
  });

  /** Gives the host something to repair, and returns a function that lists the records and repairs so far, in order. */
  function watchSteps(): () => string[] {
    const steps = new Set<string>();
    const records = { place: programPlace, plan: programPlan, registry: programRegistry };
    const note = (...step: string[]): undefined => {
      for (const [record, read] of Object.entries(records)) if (read("test") !== undefined) steps.add(record);
      for (const one of step) steps.add(one);
    };
    for (const one of machine.engines.h1 ?? []) if (one.name === "test-agent-1") one.state = "exited";
    machine.onHost = (_, command) => {
      if (command.includes(" apply ")) note("firewall");
      return {};
    };
    machine.on(/^docker pull/, () => note("refresh"));
    machine.on(/^h1: docker image inspect sha256:/, () => note("images"));
    machine.on(
      /^h1: docker image inspect nginx/,
      json([{ Id: "sha256:old", RepoDigests: ["nginx@sha256:old"] }]),
    );
    machine.on(/^h1: docker pull nginx/, () => note("pull"));
    machine.on(/^h1: docker container ls .*name=\^\/\?mesos-/, () => note("outdated apps"));
    machine.on(/^h1: docker run .*--pid host/, () => note("kill"));
    return () => (note(), [...steps]);
  }

  const withRegistry = { ...onHost, registry: "registry.invalid:5000" };
  const repairs = ["place", "plan", "registry", "firewall", "images", "kill"];
  const updates = [
    ["nothing in a preview", { isPreview: true }, {}, "", []],
    ["only the records for a new cluster", undefined, {}, "", ["place", "registry"]],
    ["the repairs, even if nothing changes", {}, {}, "", repairs],
    [
      "no more with new images, until Pulumi begins the update",
      {},
      twoAgents,
      "true",
      ["refresh", ...repairs],
    ],
  ] as const;
  for (const [title, existing, edit, refresh, expected] of updates)
    it(`does, before Pulumi's own steps, ${title}`, async () => {
      const stack = existing && { ...existing, ...(await create(withRegistry)) };
      using _env = withEnv({ [refreshVariable]: refresh });
      const steps = watchSteps();
      await inProgram({ ...withRegistry, ...edit }, stack);
      assert.deepEqual(steps(), expected);
    });

  for (const isEarlier of [true, false])
    it(`declares a cluster as ${isEarlier ? "an earlier release" : "this release"} did`, async () => {
      const keysAtRoot = {
        type: "command:local:Command",
        urn: "urn:pulumi:dev::p::command:local:Command::test/keys",
      };
      const outputs = { labels: labelList({ [LABEL.cluster]: "other" }) };
      const unprefixed = resource("docker:index/container:Container", "master-1", { outputs });
      const resources = isEarlier ? [...(await create({})).resources, keysAtRoot] : [unprefixed];
      // Only Google's machines would show both options.
      const { mock: passed } = mock.method(clusterArgs, "resourceArgs");
      const { args, cluster } = await inProgram({}, { resources: resources as Registered[] });
      assert.deepEqual(passed.calls[0]!.arguments[1], {
        adoptUnprefixed: isEarlier,
        parent: isEarlier ? undefined : cluster,
      });
      assert.deepEqual(
        [args.adoptUnprefixed, args.acceptsProvider, args.shortDiff],
        [isEarlier, !isEarlier, !isEarlier],
      );
    });

  it("plans again from the containers if the stack has lost its plan, but records only a stored plan", async () => {
    const { log, args } = await inProgram(twoAgents, {
      resources: withoutPlan((await create(twoAgents)).resources),
    });
    assert.match(log, /rebuilt from the containers/);
    assert.deepEqual([args.update?.begin, programPlan("test")], [undefined, undefined]);
  });

  it("then refuses to replace a container unless it is failing", async () => {
    // An unhealthy node would get 15 seconds to recover.
    replace(wait, "waitUntil", async (read) => ({ value: await read() }));
    const { resources, plan } = await create({});
    const attempt = () =>
      inProgram({ masters: { env: { GLOG_v: "1" } } }, { resources: withoutPlan(resources) });
    assert.match((await attempt()).log, /rebuilt from the containers/);
    for (const node of plan.readiness.nodes)
      await machine.serve(node, () => ({ "master/elected": 1, version: "1.11.0" }));
    await assert.rejects(attempt(), /master-1 would be replaced/);
  });

  it("reads its own stack, logs nothing if nothing changes, and leaves notes for a preview", async () => {
    const stack = await create(twoAgents);
    using _env = withEnv({ [notesVariable]: machine.at("bin") });
    const { log } = await inProgram(twoAgents, stack);
    const noted = readNotes(machine.at("bin")).planned.map(({ diff }) => diff.operations);
    assert.deepEqual([log, noted], ["", [[]]]);
  });

  it("warns about the rules' findings, and lists the ports that are open on ssh hosts", async () => {
    const apps = [
      {
        id: "/web",
        cmd: "sleep 1",
        labels: { HAPROXY_GROUP: "external" },
        portDefinitions: [{ port: 10080 }],
      },
    ];
    const { log } = await inProgram({
      ...onHost,
      target: { ...onHost.target, firewall: "managed" },
      apps,
      loadBalancer: { image: "haproxy" },
      masters: { env: { MESOS_TYPO: "1" } },
    });
    assert.match(
      log,
      /^warn: .*MESOS_TYPO[^]*^info: .* ports open on h1 .*: 10080 \(\/web\)\n {2}to close them/m,
    );
  });

  it("gives a cluster the ttl of its settings, and replaces nothing", async () => {
    const added = await inProgram({ ttl: "1h" }, await create({}));
    assert.match(
      added.log,
      /\* Let the cluster expire 1h after this update[^]*^info: test lives until at least 2/m,
    );
    machine.engines = {};
    const stack = await create({}, config);
    const removed = await inProgram({}, stack);
    assert.match(removed.log, /\* Keep the cluster until it is removed\ninfo: test no longer expires/);
    assert.deepEqual([removed.args.plan.lifetime, removed.args.plan.labels], [{}, stack.plan.labels]);
  });

  it("takes a cluster for new if its remains are no cluster", async () => {
    const resources = (await create(twoAgents)).resources.filter(({ type }) =>
      /:(Volume|Network)$/.test(type),
    );
    assert.doesNotMatch((await inProgram(twoAgents, { resources })).log, /rebuilt/);
  });
});
