// Runs the preview, `mesos-matrix up` and a Pulumi program up to their verdicts, each through its own entry point.
// The readers of the stack, of Mesos and of Marathon are replaced, because the property has 200 runs.
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import fc from "fast-check";
import type { Caller } from "../../../automation/operations/caller";
import { planUp } from "../../../automation/operations/up";
import { previewDeployed } from "../../../automation/preview/preview";
import { previewExitCode } from "../../../automation/preview/report";
import { textPreview } from "../../../automation/preview/formats/text";
import { planInProgram } from "../../../components/program/plan-in-program";
import { dangerRefusal } from "../../../core/change/danger-text";
import { appDefinitions } from "../../../core/model/spec/app-definition";
import { rowLines } from "../../../core/update/rows/text";
import { previewRows } from "../../../automation/preview/formats/summary";
import { deletionsOf } from "../../../core/update/losses/deletions";
import type { ClusterPlan } from "../../../core/model/plan";
import { replace } from "../../helpers/replace";
import { type FakeMachine, useFakeMachine } from "../fake/machine";
import { planAfter, planOf, specOf } from "../plan/edits";
import { snapshotOf } from "../plan/in-stack";
import { deployedWith, ownership } from "../plan/requests";
import * as health from "../../../core/checks/stopped-nodes";
import * as images from "../../../core/images/resolve";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import * as rollout from "../../../core/readiness/rollout/rollout";
import * as agreement from "../../../automation/preview/agreement";
import * as appGuard from "../../../core/apps/guard";
import * as appUpdates from "../../../core/apps/apply";
import * as ask from "../../../core/observation/ask";
import * as programState from "../../../core/pulumi/program-state";
import * as inPulumi from "../../../automation/preview/pulumi";
import * as inState from "../../../core/inventory/deployed";
import * as requests from "../../../core/apps/requests";
import * as stackRemains from "../../../core/inventory/stack-remains";
import * as stacks from "../../../core/pulumi/stack";
import { batchesOf } from "../../helpers/batches";

const some = <T>(...values: T[]) => fc.constantFrom(...values);
const acls = (role: string) => ({ acls: { file: `${role}.json` } });
const app = (id: string, more = {}): object => ({ id, cmd: "sleep 1", ...more });
const stateful = { container: { volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 1 } }] } };
const marathon = {
  version: "1.7.216",
  flags: { mesos_role: "shop", mesos_authentication_principal: "shop" },
};
const parts = {
  masters: fc.record({
    count: some(1, 3),
    flags: some<object>({}, acls("masters"), acls("masters")),
    env: some<object>({}, {}, { GLOG_v: "1" }),
  }),
  agents: fc.tuple(
    fc.record({
      count: some(1, 2),
      flags: some<object>(
        {},
        acls("agents"),
        { ...acls("agents"), gc_delay: "1weeks" },
        { gc_delay: "1weeks" },
      ),
    }),
  ),
  containers: fc.dictionary(
    some("db", "cache"),
    fc.record({ image: some("postgres:16", "postgres:17"), volumes: fc.subarray(["rows:/data", "/cache"]) }),
  ),
  services: some<object>(
    {},
    { marathon },
    { marathon, apps: [app("/shop/cart"), app("/db", stateful)] },
    { marathon, apps: [app("/shop/cart")] },
  ),
};
const settings = fc.record(parts);
type Settings = typeof settings extends fc.Arbitrary<infer Drawn> ? Drawn : never;

const edits = fc.tuple(settings, fc.subarray(["masters", "agents", "containers", "services"] as const));
const situations = fc.record({
  first: settings,
  failed: fc.option(edits, { freq: 2 }),
  edit: edits,
  changedFiles: fc.subarray(["masters", "agents"]),
  confirm: fc.oneof(
    some([]),
    fc.subarray(["tasks-lost", "data-deleted", "quorum-loss", "marathon-state-loss"]),
  ),
  leader: some("silent", "idle", "has tasks without checkpoints"),
  hasData: fc.boolean(),
});
type Situation = typeof situations extends fc.Arbitrary<infer Drawn> ? Drawn : never;

function edited(from: Settings, [other, keys]: Situation["edit"]): Settings {
  return { ...from, ...Object.fromEntries(keys.map((key) => [key, other[key]])) };
}

function written({ services, ...rest }: Settings): object {
  return { ...rest, ...services };
}

/** @returns a function that chooses whose stack the cluster is in */
function setUp(
  machine: FakeMachine,
  { first, failed, changedFiles, leader, hasData }: Situation,
): (isCli: boolean) => void {
  const applied = planOf(written(first));
  const attempted = failed === null ? undefined : planAfter(applied, written(edited(first, failed)));
  const snapshot = attempted === undefined ? snapshotOf(applied) : snapshotOf(applied, attempted);
  const newest: ClusterPlan = attempted ?? applied;
  let deployed = deployedWith(applied, { plan: newest, attempted });

  machine.hasImages = true;
  machine.engines = {};
  for (const plan of [applied, newest]) machine.deploy(plan);
  const mounts = [...applied.containers, ...newest.containers].flatMap((one) => one.mounts);
  const files = hasData ? ["/tmp/a", ...mounts.map(({ path }) => `${path}/volumes/roles/r/db`)] : [];
  for (const one of machine.engines.local!) one.files = Object.fromEntries(files.map((file) => [file, ""]));
  replace(images, "resolveImages", (spec) => unresolvedInputs(spec).images);
  replace(health, "failingNodes", () => new Set<string>());
  replace(rollout, "pendingAgents", () => Promise.resolve(new Map()));
  replace(inState, "readDeployed", () => deployed);
  replace(inState, "readIdentity", () => ({
    identity: {},
    ownIds: { identities: [], dockerIds: ["test-master-1"] },
  }));
  replace(inState, "readSnapshot", () => snapshot);
  replace(stackRemains, "snapshotOfCli", () => snapshot);
  // The real reader refuses ACLs that are not JSON.
  for (const { uploads } of snapshot.containers.values())
    for (const [file, text] of uploads) if (text === "old") (uploads as Map<string, string>).set(file, "{}");
  for (const role of ["masters", "agents"] as const)
    machine.file(`${role}.json`, changedFiles.includes(role) ? '{"permissive":true}' : "{}");
  const slaves = newest.readiness.nodes
    .filter(({ role }) => role === "agent")
    .map(({ key, address, port }) => ({
      id: key,
      pid: `slave(1)@${address}:${port}`,
      reserved_resources_full: {},
    }));
  const frameworks = leader === "idle" ? [] : [{ name: "hasty", tasks: [{ slave_id: "agent-1" }] }];
  replace(ask, "queryLeader", () =>
    Promise.resolve(leader === "silent" ? undefined : { slaves, frameworks }),
  );
  replace(requests, "tryRequest", () => ({ status: 200 }));
  replace(appUpdates, "appDrift", () => undefined);
  const apps = [...applied.apps, ...newest.apps].flatMap(({ definition }) => appDefinitions(definition));
  replace(appGuard, "allApps", () => new Map([...apps, ["/by-hand", {}]]));

  replace(stacks, "findStack", () => ({ workspace: {} }));
  replace(inPulumi, "pulumiPreview", () => []);
  replace(agreement, "compareWithPulumi", () => ({ more: [], disagreements: [] }));
  replace(programState, "ownStack", () => "org/project/dev");
  replace(pulumi.runtime, "isDryRun", () => true);
  replace(pulumi.log, "info", () => Promise.resolve());
  return (isCli) => {
    const { backend: _, ...rest } = deployed;
    deployed = isCli ? { ...rest, backend: "file://private" } : rest;
  };
}

const toConfirm = (text: string | undefined): string => /confirm: \[(.*)\]/.exec(text ?? "")?.[1] ?? "";

describe("the preview, its exit code, the refusal of `up` and Pulumi's warning", () => {
  const machine = useFakeMachine("test");

  const batches = batchesOf(200);
  const seen = new Set<string>();
  let finished = 0;

  for (const batch of batches)
    it(`have the same dangers, for any plans, contents and leftovers (seed ${batch.seed})`, async () => {
      const property = fc.property(situations, async (situation) => {
        const choose = setUp(machine, situation);
        const { first, failed, edit, confirm, changedFiles } = situation;
        const last = edited(first, edit);
        const spec = specOf({ ...written(last), confirm });
        const { signal } = new AbortController();
        const quiet = (): void => undefined;

        choose(true);
        const report = await previewDeployed(spec, {
          file: "test.yaml",
          against: undefined,
          yes: false,
          onProgress: quiet,
          signal,
        });
        const caller = { onProgress: quiet, working: quiet, signal } as unknown as Caller;
        const { change } = await planUp(spec, { given: undefined }, caller);
        const refusal = dangerRefusal(change, { file: "c.yaml" });
        // The last guard must never stop an update that the rules have judged.
        assert.deepEqual(deletionsOf(change), deletionsOf({ diff: change.diff }));
        choose(false);
        const warnings: string[] = [];
        replace(pulumi.log, "warn", (line) => void warnings.push(line));
        await planInProgram(spec, { run: ownership.run });

        const shown = textPreview(report);
        const ids = toConfirm(shown);
        assert.equal(previewExitCode(report, true) === 11, ids !== "");
        assert.equal(toConfirm(refusal), ids);
        const warning = warnings.find((line) => line.includes("is dangerous")) ?? "";
        assert.equal(warning.match(/(?<= explain )\S+$/gm)?.join(", ") ?? "", ids);
        assert.equal(
          warning.includes("will refuse"),
          /data-deleted|(?:registry|keeper-data|state)-loss/.test(ids),
        );
        const rows = rowLines(previewRows(report));
        assert.ok(shown.includes(rows.join("\n")));
        if (refusal !== undefined) {
          assert.ok(refusal.includes(rows.map((line) => `  ${line}`).join("\n")), refusal);
          for (const { volume, node, danger } of report.cluster!.changes.flatMap(({ losses }) => losses))
            if (danger === "data-deleted") assert.ok(refusal.includes(volume ?? node ?? ""), refusal);
        }

        // They must also be right, which these two rules check without the product's.
        const all: string[] = report.cluster!.dangers.map(({ id }) => id);
        const stored = failed === null ? first : edited(first, failed);
        const hasRows = ({ containers }: Settings): boolean => JSON.stringify(containers).includes("rows:");
        if (situation.hasData && (hasRows(first) || hasRows(stored)) && !hasRows(last)) {
          assert.ok(all.includes("data-deleted"));
          seen.add(hasRows(first) ? "an applied volume" : "a leftover volume");
        }
        if (
          changedFiles.includes("agents") &&
          [stored, last].every(({ agents }) => "acls" in agents[0].flags)
        ) {
          assert.ok(all.includes("tasks-lost"));
          seen.add("a changed file");
        }
        for (const one of [...all, ids === "" ? "no danger" : "a danger"]) seen.add(one);
        if (report.cluster!.tasksAtRisk !== undefined) seen.add("a restart");
      });
      await fc.assert(property, batch);
      if (++finished < batches.length) return;
      const kinds = [
        "an applied volume",
        "a leftover volume",
        "a changed file",
        "a restart",
        "a danger",
        "no danger",
      ];
      for (const kind of [...kinds, "quorum-loss", "marathon-state-loss"])
        assert.ok(seen.has(kind), `no run had ${kind}`);
    });
});
