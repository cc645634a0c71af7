// Which cloud machines a command creates, reuses, replaces and removes. They bill until they are removed.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { setImmediate as tick } from "node:timers/promises";
import { bisectCommand } from "../../../automation/cli/matrix/bisect";
import * as messages from "../../../automation/cli/messages";
import * as project from "../../../automation/clusters/machines/project";
import * as garbage from "../../../automation/runs/machines/cloud-garbage";
import { CloudPools, hostsProgram, type Pool } from "../../../automation/runs/machines/cloud-pools";
import * as workers from "../../../automation/worker/spawn";
import * as hostsOfStack from "../../../core/hosts/hosts-of-stack";
import * as leases from "../../../core/lifetime/lease";
import type { GcpTargetSpec, SshTarget } from "../../../core/model/spec/spec";
import { replace } from "../../helpers/replace";
import { cluster, clusterFile } from "../config/problems";
import { onHosts } from "../hosts/shared-hosts";
import { failed, fileWith, passed, type Script, useScriptedRun } from "./scripted-run";

const gcp = { kind: "gcp", project: "shop-tests", region: "europe-west1", count: 2, ttl: "1h" };
const target = cluster(clusterFile(`mesos: "1.11.0"\ntarget: ${JSON.stringify(gcp)}`))
  .target as GcpTargetSpec;

describe("a command's cloud machines", () => {
  const { machines, run, withWorkers } = useScriptedRun();
  /** The operations on the project. The pools are numbered in the order of their creation. */
  let done: string[];
  /** How the next jobs of a kind end, if they do not succeed. */
  let ends: Record<string, object[]>;
  let deleted: string[];
  let pools: CloudPools;
  let giveUp: AbortController;

  beforeEach(() => {
    [done, ends, deleted, pools, giveUp] = [[], {}, [], new CloudPools(), new AbortController()];
    const names: string[] = [];
    const note = (what: string, name: string): void => {
      if (!names.includes(name)) names.push(name);
      done.push(`${what} ${names.indexOf(name) + 1}`);
    };
    replace(workers, "startWorker", (job) => {
      const { name, replacement } = job as { name: string; replacement?: { host: string; ttl: number } };
      const what = job.kind === "down" ? "remove" : replacement ? "replace" : "create";
      note(replacement ? `replace ${replacement.host} for ${replacement.ttl} s in` : what, name);
      return { ended: tick(ends[what]?.shift() ?? { answer: { kind: "ready", left: [] } }) } as never;
    });
    replace(garbage, "tidyProject", (id) => Promise.resolve(void done.push(`tidy ${id}`)));
    replace(project, "deletedMachines", () => deleted);
    replace(project, "keepInProject", (name) => (note("stamp", name), undefined));
    replace(leases, "keepCluster", (name) => note("keep", name));
    replace(hostsOfStack, "listedHosts", () => (onHosts("a", 2).target as SshTarget).hosts);
  });

  const refused = { answer: { kind: "error", message: "no quota" } };
  const died = { died: "SIGSEGV" };
  const leaves = { answer: { left: ["a disk"] } };

  describe("across runs", () => {
    beforeEach(() => mock.timers.enable({ apis: ["Date"] }));
    const options = (program = "fake") => {
      const signals = { signal: new AbortController().signal, giveUp: giveUp.signal };
      return { matrix: "m", run: "0a1b2c3d", program, onProgress: () => undefined, ...signals };
    };
    const ensure = (change: Partial<GcpTargetSpec> = {}, cgroupV1 = false, program?: string): Promise<Pool> =>
      pools.ensure({ target: { ...target, ...change }, cgroupV1 }, options(program));
    const twice = (between: () => unknown) => () =>
      ensure()
        .then(between)
        .then(() => ensure());
    const minutesPass = (minutes: number) => () => mock.timers.tick(minutes * 60_000);
    const anew = "create 1, remove 1, create 2, remove 2";

    const rows: Record<string, readonly [() => Promise<unknown>, string, typeof ends?]> = {
      "are reused, even if asked for at once": [
        () => Promise.all([ensure(), ensure()]),
        "create 1, remove 1",
      ],
      "serve a run that needs less": [
        () => ensure({}, true).then(() => ensure({ count: 1 })),
        "create 1, remove 1",
      ],
      "make way for more": [() => ensure().then(() => ensure({ count: 3 })), anew],
      "make way for some with cgroup v1": [() => ensure().then(() => ensure({}, true)), anew],
      "stay beside those of another target": [
        () => ensure().then(() => ensure({ machineType: "e2-standard-8" })),
        "create 1, create 2, remove 1, remove 2",
      ],
      "are reused with five minutes left": [twice(minutesPass(55)), "create 1, remove 1"],
      "are not reused with less": [twice(minutesPass(56)), anew],
      "get successors for those that Google has deleted, which end with the others": [
        twice(() => (minutesPass(10)(), deleted.push("h2"))),
        "create 1, replace h2 for 3000 s in 1, remove 1",
      ],
      "make way if that fails": [
        twice(() => deleted.push("h2")),
        "create 1, replace h2 for 3600 s in 1, remove 1, create 2, remove 2",
        { replace: [refused] },
      ],
      "need no removal if they were refused": [() => ensure(), "create 1", { create: [refused] }],
      "are removed, and not reused, if their creation died": [
        twice(() => undefined),
        anew,
        { create: [died] },
      ],
      "are not reused after a failed removal, which is repeated at the end": [
        () =>
          ensure()
            .then(() => ensure({ count: 3 }))
            .then(() => (deleted.push("h2"), ensure())),
        "create 1, remove 1, create 2, replace h2 for 3600 s in 2, remove 1, remove 2",
        { remove: [leaves] },
      ],
      "are removed even if they are still being created": [
        () => Promise.resolve(void ensure()),
        "create 1, remove 1",
      ],
      "come after one search for each project's leftovers": [
        () => ensure({}, false, hostsProgram).then(() => ensure({}, true, hostsProgram)),
        `tidy shop-tests, ${anew}`,
      ],
    };
    for (const [title, [work, expected, failures = {}]] of Object.entries(rows))
      it(title, async () => {
        ends = failures;
        await work();
        for (let n = 0; n < 2; n++) assert.deepEqual(await pools.close(false, options()), []);
        assert.equal(done.join(", "), expected);
      });

    it("are not replaced shortly before they expire", async () => {
      const pool = await ensure();
      minutesPass(55)();
      assert.equal(await pools.replace(pool, "h1", options()), undefined);
      minutesPass(1)();
      assert.match((await pools.replace(pool, "h2", options())) ?? "", /^the ttl of its machines ends at /);
      assert.equal(done.join(", "), "create 1, replace h1 for 300 s in 1");
    });

    it("are named, with the command that removes them, after the second Ctrl-C", async () => {
      const { name } = await ensure();
      giveUp.abort();
      assert.match((await pools.close(false, options())).join(), RegExp(`mesos-matrix down ${name}\\)$`));
      assert.equal(done.join(), "create 1");
    });
  });

  for (const [what, outcome, failures, exitCode, expected, problem] of [
    ["are removed after a failure", failed, {}, 5, "remove 1", /code 1$/],
    ["stay for a cluster that is kept", { ...failed, kept: true }, {}, 5, "keep 1, stamp 1", /code 1$/],
    ["spoil a pass if they are left", passed, { remove: [leaves] }, 1, "remove 1", /be removed: a disk$/],
    [
      "spoil it if their removal dies",
      passed,
      { remove: [died] },
      1,
      "remove 1",
      /SIGSEGV; remove them with/,
    ],
    [
      "fail their cells if they were refused",
      undefined,
      { create: [refused] },
      3,
      "",
      /be created: no quota$/,
    ],
  ] as const)
    it(what, async () => {
      ends = structuredClone(failures) as typeof ends;
      const report = await run(outcome ? [() => outcome] : [], {
        cluster: { target: gcp },
        hostsProgram: "fake",
      });
      assert.deepEqual([report.exitCode, done.slice(1).join(", ")], [exitCode, expected]);
      assert.match([report.cells[0]!.reason, ...report.warnings].join(), problem);
    });

  it("are left to the command that has lent them to a run", async () => {
    await run([() => passed], { cluster: { target: gcp }, hostsProgram: "fake", cloudPools: pools });
    assert.equal(done.join(), "create 1");
  });

  it("serve all steps of bisect, which fails if they are left", async () => {
    ends = { remove: [leaves] };
    for (const name of ["answer", "info", "warn"] as const) replace(messages, name, () => undefined);
    const file = machines.file("matrix.yaml", fileWith({ cluster: { target: gcp } }));
    const options = { good: "1.9.0", bad: "1.11.0", retry: 0, out: "out", quiet: true, fresh: true };
    const step: Script = ({ job }) => (job.change.after.spec.masters.version === "1.11.0" ? failed : passed);
    const interruption = { signal: giveUp.signal, giveUp: giveUp.signal } as never;
    const exitCode = await withWorkers([step, step, step], () => bisectCommand(file, options, interruption));
    assert.deepEqual([exitCode, done.join(", ")], [1, "tidy shop-tests, create 1, remove 1"]);
  });

  it("are removed if their addresses cannot be read, which ends the run", async () => {
    await assert.rejects(run([], { file: { runOn: gcp }, hostsProgram: "fake" }), /has no stack hosts-/);
    assert.equal(done.join(", "), "create 1, remove 1");
  });
});
