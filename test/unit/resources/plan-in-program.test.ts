// planChange and the stack's readers are replaced. test/integration/library-updates.test.ts runs them.
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { planInProgram, refreshVariable } from "../../../components/program/plan-in-program";
import type { RuleNote } from "../../../core/model/spec/spec";
import { assessChange, diffWithStack } from "../../../core/update/assessment";
import type { Deployed } from "../../../core/model/cluster-change";
import { existingCluster } from "../../../core/update/existing/existing";
import { LABEL } from "../../../core/model/labels";
import { requestFor } from "../../../core/update/request";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { withEnv } from "../../helpers/with-env";
import { planOf, specOf } from "../plan/edits";
import { deployedWith } from "../plan/requests";
import { mock } from "node:test";
import * as appImages from "../../../core/change/app-images";
import * as clusterArgs from "../../../components/cluster-args";
import * as declared from "../../../core/inventory/declarations";
import * as declaredClusters from "../../../components/program/declared-clusters";
import * as drift from "../../../core/change/drift";
import * as expiry from "../../../core/lifetime/planned-expiry";
import * as firewalls from "../../../core/hosts/restore-firewalls";
import * as forgottenProcesses from "../../../core/change/forgotten-processes";
import * as health from "../../../core/checks/failing-nodes";
import * as hostConnections from "../../../components/hosts/connections";
import * as imageRepair from "../../../core/change/restore-images";
import * as inState from "../../../core/inventory/deployed";
import * as lostPlan from "../../../components/program/plan-recovery";
import * as notes from "../../../core/change/notes";
import * as openPorts from "../../../core/hosts/open-ports";
import * as planner from "../../../core/change/change";
import * as previewNotes from "../../../components/program/preview-notes";
import * as programRecord from "../../../core/records/program-record";
import * as programStack from "../../../core/inventory/program-stack";
import * as updateSteps from "../../../components/program/update-steps";

interface Stack {
  readonly deployed?: Deployed;
  readonly labels?: Record<string, string>;
  readonly declarations?: object;
  readonly displaced?: object[];
  readonly hasSteps?: boolean;
  readonly isPreview?: boolean;
  readonly warnings?: RuleNote[];
  readonly isQuiet?: boolean;
}

const component = { name: "mesos", cluster: {} as pulumi.Resource };
const twoAgents = { agents: [{ count: 2 }] };
const deployed = deployedWith(planOf(twoAgents));

/** Plans in a program whose stack is as given, and returns what it logged, recorded and passed on. */
async function inProgram(
  settings: object,
  stack: Stack = {},
  configured = {},
  own: typeof component | null = component,
) {
  const logs: string[] = [];
  const steps: string[] = [];
  for (const level of ["info", "warn"] as const)
    mock.method(pulumi.log, level, (line: string) => Promise.resolve(logs.push(`${level}: ${line}`)));
  mock.method(pulumi.runtime, "isDryRun", () => stack.isPreview === true);
  replace(hostConnections, "ownStack", () => "org/project/dev");
  const sources = replace(inState, "readDeployed", () => stack.deployed);
  replace(inState, "readSnapshot", () => stack.labels && { labels: stack.labels, containers: new Map() });
  replace(declared, "readDeclarations", () => stack.declarations ?? {});
  replace(expiry, "plannedExpiry", ({ ttl }) => (ttl === undefined ? undefined : "from the ttl"));
  replace(declaredClusters, "displacedClusters", () => stack.displaced ?? []);
  replace(updateSteps, "programUpdate", () => ({
    isRetry: false,
    begin: stack.hasSteps === true ? () => Promise.resolve() : undefined,
  }));
  replace(drift, "downWarning", () =>
    Promise.resolve(stack.isQuiet === true ? undefined : "something has drifted"),
  );
  const noted = [
    replace(declaredClusters, "noteCluster", () => undefined),
    replace(previewNotes, "noteChange", () => undefined),
  ];
  const step = (name: string) => (): undefined => void steps.push(name);
  replace(programStack, "recordOwnPlace", step("recordOwnPlace"));
  replace(firewalls, "restoreFirewalls", step("restoreFirewalls"));
  replace(imageRepair, "restoreImages", step("restoreImages"));
  replace(appImages, "pullOnHosts", step("pullOnHosts"));
  replace(appImages, "restartOutdatedApps", step("restartOutdatedApps"));
  replace(forgottenProcesses, "killUntrackedProcesses", step("killUntrackedProcesses"));
  replace(programRecord, "recordProgramPlan", step("recordProgramPlan"));
  replace(programRecord, "recordProgramRegistry", step("recordProgramRegistry"));
  const planned = replace(planner, "planChange", (spec, options) => {
    const after = { spec, ownership: options.ownership, plan: planOf(settings) };
    const review = { refused: [], warnings: [] };
    options.onReview?.({ ...review, warnings: stack.warnings ?? [] });
    return assessChange(requestFor(spec, options), {
      after,
      review,
      diff: diffWithStack(options.deployed, after),
      existing: existingCluster(options.deployed, after.plan),
      tasksAtRisk: [],
      needsRefresh: true,
    });
  });
  const passed = replace(clusterArgs, "resourceArgs", () => ({}));
  const args = await planInProgram(specOf(settings), configured, own ?? undefined);
  if (stack.isQuiet !== true) await args.warnOfDrift?.({}, pulumi.output("master-1"));
  await new Promise(setImmediate);
  return {
    args,
    steps,
    noted,
    sources,
    log: logs.join("\n"),
    options: planned.map((call) => call[1]),
    own: passed[0]![1],
  };
}

describe("planning in a Pulumi program", () => {
  useFakeMachine("test");

  const labels = { [LABEL.run]: "old-run", [LABEL.cell]: "old-cell" };
  const config = { run: "configured", expires: "from the config" };
  const owners = [
    ["a new cluster", {}, {}, {}, ["stack-test", "test", undefined]],
    ["a new cluster with a ttl", { ttl: "1h" }, {}, {}, ["stack-test", "test", "from the ttl"]],
    [
      "a new cluster with labels in the config",
      { ttl: "1h" },
      {},
      config,
      ["configured", "test", "from the config"],
    ],
    [
      "an existing cluster that never expires",
      {},
      { deployed, labels },
      config,
      ["old-run", "old-cell", undefined],
    ],
    [
      "an existing cluster that expires",
      {},
      { deployed, labels: { ...labels, [LABEL.expires]: "soon" } },
      config,
      ["old-run", "old-cell", "from the config"],
    ],
  ] as const;
  for (const [title, settings, stack, configured, expected] of owners)
    it(`labels ${title}`, async () => {
      const { run, cell, expires } = (await inProgram(settings, stack, configured)).options[0]!.ownership;
      assert.deepEqual([run, cell, expires], expected);
    });

  it("gives a cluster without a component the labels that the program names", async () => {
    const { run, expires } = (await inProgram({}, { deployed, labels }, config, null)).options[0]!.ownership;
    assert.deepEqual({ run, expires }, config);
  });

  it("warns about a danger and about drift, with the harmless edits below the dangerous ones", async () => {
    const { log } = await inProgram({ marathon: "1.8.244" }, { deployed });
    assert.match(
      log,
      /^warn: this change to test is dangerous:\n {2}! Remove agent-2[^]*\* Add Marathon[^]*tasks-lost[^]*^warn: something has drifted/m,
    );
  });

  for (const isDeleted of [true, false])
    it(`${isDeleted ? "warns if" : "does not warn unless"} a new cluster takes the place of another`, async () => {
      const displaced = [
        { plan: { ...deployed.plan, cluster: "old" }, isDeleted: Promise.resolve(isDeleted) },
      ];
      assert.equal((await inProgram({}, { displaced })).log.includes("to keep it, set name: old"), isDeleted);
      assert.doesNotMatch((await inProgram(twoAgents, { deployed, displaced })).log, /set name: old/);
    });

  const first = ["recordOwnPlace", "restoreFirewalls", "restoreImages"];
  const last = ["recordProgramPlan", "recordProgramRegistry"];
  const updates = [
    ["nothing in a preview", { deployed, isPreview: true }, "", []],
    ["the records and repairs for a new cluster", {}, "", [...first, "recordProgramRegistry"]],
    [
      "the end of forgotten processes, if the update has no steps of its own",
      { deployed },
      "",
      [...first, "killUntrackedProcesses", ...last],
    ],
    ["no such end if it has", { deployed, hasSteps: true }, "", [...first, ...last]],
    [
      "new images for the apps on request",
      { deployed, hasSteps: true },
      "true",
      [...first, "pullOnHosts", "restartOutdatedApps", ...last],
    ],
  ] as const;
  for (const [title, stack, refresh, expected] of updates)
    it(`does, before Pulumi's own steps, ${title}`, async () => {
      using _env = withEnv({ [refreshVariable]: refresh });
      const { steps, options } = await inProgram(twoAgents, stack);
      assert.deepEqual([steps, options[0]!.refresh], [expected, refresh !== ""]);
    });

  for (const isEarlier of [true, false])
    it(`declares a cluster as ${isEarlier ? "an earlier release" : "this release"} did`, async () => {
      const declarations = {
        adoptUnprefixed: isEarlier,
        ownProvider: isEarlier,
        atRoot: isEarlier,
        shortDiff: !isEarlier,
      };
      const { args, own } = await inProgram({}, { declarations });
      assert.deepEqual(own, {
        adoptUnprefixed: isEarlier,
        parent: isEarlier ? undefined : component.cluster,
      });
      assert.deepEqual(
        [args.adoptUnprefixed, args.acceptsProvider, args.shortDiff],
        [isEarlier, !isEarlier, !isEarlier],
      );
    });

  it("plans again from the containers if the stack has lost its plan, but records only a stored plan", async () => {
    replace(lostPlan, "recovered", () => deployed);
    const { options, log, steps } = await inProgram(twoAgents, { labels });
    assert.deepEqual(
      options.map((one) => one.deployed),
      [undefined, deployed],
    );
    assert.match(log, /rebuilt from the containers/);
    assert.ok(!steps.includes("recordProgramPlan"));
  });

  it("then refuses to replace a container unless it is failing", async () => {
    const attempt = (failing: string[]) => {
      replace(lostPlan, "recovered", () => deployed);
      replace(health, "failingNodes", (_, keys) => new Set(failing.filter((key) => keys.has(key))));
      replace(lostPlan, "recoveryRefusal", (_, __, keys) =>
        keys.has("agent-2") ? undefined : "agent-2 would be replaced",
      );
      return inProgram(twoAgents, { labels });
    };
    await assert.rejects(attempt([]), /agent-2 would be replaced/);
    assert.equal((await attempt(["agent-2"])).options.length, 2);
  });

  it("reads its own stack, logs nothing if nothing changes, and leaves notes for a preview", async () => {
    const { log, noted, sources } = await inProgram(twoAgents, { deployed, isQuiet: true });
    assert.deepEqual([log, sources, noted.map((calls) => calls.length)], ["", [["test", "program"]], [1, 1]]);
  });

  it("warns about the rules' findings, and lists the ports that are open on ssh hosts", async () => {
    const warnings = [
      { rule: "some-rule", path: "agents", message: "a doubt", cure: "check it" },
    ] as RuleNote[];
    replace(openPorts, "openPortsOf", () => ({ lines: ["open:", "80"] }));
    assert.match((await inProgram({}, { warnings })).log, /^warn: .*a doubt[^]*^info: open:\n80$/m);
  });

  it("says that a new ttl has no effect on a cluster that never expires", async () => {
    replace(notes, "ttlNotes", () => ["the ttl is ignored"]);
    assert.match((await inProgram(twoAgents, { deployed })).log, /the ttl is ignored/);
    replace(notes, "ttlNotes", () => ["the ttl is ignored"]);
    assert.doesNotMatch((await inProgram({ ttl: "1h" })).log, /the ttl is ignored/);
  });

  it("takes a cluster for new if its remains are no cluster", async () => {
    replace(lostPlan, "recovered", () => undefined);
    assert.equal((await inProgram(twoAgents, { labels })).options.length, 1);
  });
});
