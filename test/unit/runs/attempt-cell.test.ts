// Which verdict counts if a cell's machine fails, its worker hangs or dies, or it started ahead of its turn.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { mock } from "node:test";
import { setImmediate as tick } from "node:timers/promises";
import * as removal from "../../../automation/clusters/removal/remove-cluster";
import * as evidence from "../../../automation/observation/evidence/keep";
import type { CellResult } from "../../../automation/report/run-report";
import { outcomeOf } from "../../../automation/runs/cell/judge";
import * as delegation from "../../../automation/worker/delegate-removal";
import type { CellJob, CellOutcome, Phase } from "../../../automation/worker/protocol";
import { aborted } from "../../../core/base/wait";
import * as changes from "../../../core/change/change";
import { httpGet } from "../../../core/engine/http-get";
import { replace } from "../../helpers/replace";
import { factsOf, lenient, plain } from "./attempt-facts";
import { failed, passed, type Script, type Setting, useScriptedRun, type Worker } from "./scripted-run";

const unverified = outcomeOf(factsOf({ reach: { seen: false, gap: "no capture" } }), lenient);
const notReady = outcomeOf({ up: { kind: "not-ready", message: "no leader" }, interrupted: false }, plain);
const hosts = [1, 2].map((n) => ({ name: `h${n}`, address: `192.0.2.${n}`, user: "root", port: 22 }));
const line = ({ verdict, exitCode, machine = "here", reason }: CellResult): string =>
  `${verdict} ${exitCode} ${machine}: ${reason}`;

describe("an attempt", () => {
  const { machines, events, ended, run } = useScriptedRun();
  const only = async (...args: Parameters<typeof run>): Promise<CellResult> => (await run(...args)).cells[0]!;
  const shown = (): string =>
    events
      .flatMap((event) =>
        event.kind === "judged" ? event.result.verdict : event.kind === "lost" ? "lost" : [],
      )
      .join();
  beforeEach(() => mock.timers.enable({ apis: ["setTimeout"] }));

  /** Runs the test, announces its verdict, and ends its turn, as far as there are steps. */
  const after =
    (outcome: CellOutcome, steps: 1 | 2 | 3, then: Script): Script =>
    async (worker) => {
      worker.enter("test");
      if (steps > 1) worker.onJudged(outcome.judged);
      if (steps > 2) worker.onTurnEnd(outcome);
      // The runner now pings the cell's hosts, and has its answer before we have our second.
      for (let n = 0; n < 2; n++) await httpGet({ socketPath: machines.at("ping") }, "/_ping");
      return then(worker);
    };
  const finishes = (outcome: CellOutcome): Script => after(outcome, 3, () => outcome);

  /** Lets the runner's clock advance until it kills the worker. Returns the seconds that have passed. */
  async function wait({ killed }: Worker, limit: number): Promise<number> {
    let seconds = 0;
    for (; seconds < limit && !killed.aborted; seconds += 10) {
      mock.timers.tick(10_000);
      // Each command of the fake machine takes a few turns of the event loop.
      for (let n = 0; n < 20; n++) await tick();
    }
    return seconds;
  }
  const freeze = (): void => machines.on(/^(?:h1: )?docker create/, () => new Promise(() => undefined));
  const hangs: Script = async (worker) => {
    freeze();
    worker.enter("destroy");
    await wait(worker, 300);
  };

  describe("on another machine", () => {
    const lose: Script = () => machines.disconnect("h1");
    const again = /^passed 0 h2: $/;
    const rows: Record<string, readonly [Script, RegExp, string]> = {
      "shows a pass at once": [finishes(passed), /^passed 0 h1/, "passed"],
      "shows an unverified one once the host has answered": [finishes(unverified), /^passed 0 h1/, "passed"],
      "holds a failure back until its cluster is removed": [finishes(failed), /^failed 5 h1/, ""],
      "runs again if the host is lost during the test": [after(failed, 1, lose), again, "lost"],
      "keeps a pass if it is lost after the test": [after(passed, 2, lose), /^passed 0 h1: $/, "passed"],
      "keeps a failure too": [after(failed, 2, lose), /^failed 5 h1: .*code 1\nits logs were lost/, ""],
      "keeps the logs if it is lost during the removal": [after(failed, 3, lose), /^failed 5 .*code 1$/, ""],
      "runs again if the engine turns out to hang after a failure": [after(failed, 3, hangs), again, "lost"],
      "keeps a pass even then": [after(passed, 3, hangs), /^passed 0 h1: $/, "passed"],
    };
    const target = { kind: "ssh", hosts };
    for (const [title, [script, expected, told]] of Object.entries(rows))
      it(title, async () => {
        const logs: Script = (worker) => (
          machines.file(`${worker.job.out}/master-1.log`, ""),
          script(worker)
        );
        const runsAgain = expected === again;
        const cell = await only(runsAgain ? [logs, () => passed] : [logs], { cluster: { target } });
        assert.match(line(cell), expected);
        assert.deepEqual([shown(), cell.evidence.length, cell.kept], [told, runsAgain ? 0 : 1, false]);
      });

    const prepared = { cluster: { target: { ...target, prepare: true } } };
    const refuses: Script = () => (machines.silent.push("h1"), failed);
    const isReady: Script = (worker) => (worker.enter("ready"), after(failed, 1, lose)(worker));
    for (const [what, script, setting] of [
      ["its machine of runOn is lost", isReady, { file: { runOn: target } }],
      ["a host is lost on which it has installed Docker", isReady, prepared],
      ["that host never comes back from the installation", refuses, prepared],
    ] as const)
      it(`runs again if ${what}`, async () => {
        const cell = await only([script, () => passed], setting);
        assert.deepEqual([line(cell), shown()], ["passed 0 h2: ", "lost"]);
      });

    for (const [what, error, exitCode] of [
      ["no machine of runOn answers", /h1 does not answer\n.*h2 does not answer/, 3],
      ["one of them meets a bug", /oops/, 1],
    ] as const)
      it(`never begins, and the report has the exit code ${exitCode}, if ${what}`, async () => {
        if (exitCode === 3) machines.silent = ["h1", "h2"];
        machines.onHost = (host) => (host === "h2" ? Promise.reject(new Error("oops")) : {});
        let folder = "";
        await assert.rejects(run([], { file: { runOn: target }, onFolder: (out) => (folder = out) }), error);
        assert.partialDeepStrictEqual(JSON.parse(readFileSync(`${folder}/report.json`, "utf8")), {
          exitCode,
        });
      });
  });

  describe("on this machine", () => {
    const left = "could not be removed: ";
    const rows: Record<string, readonly [Script, RegExp]> = {
      "lacks a prerequisite if the engine hangs": [hangs, RegExp(`^error 3 .*engine stopped.*\n${left}`)],
      "keeps a failure that came before": [after(failed, 3, hangs), RegExp(`^failed 5 .*code 1\n${left}`)],
      "does not pass with its cluster left": [after(passed, 3, hangs), RegExp(`^error 3 .*\n${left}`)],
    };
    for (const [title, [script, expected]] of Object.entries(rows))
      it(title, async () => {
        const cell = await only([script]);
        assert.match(line(cell), expected);
        assert.deepEqual([ended, cell.kept], [[cell.name], false]);
      });

    const reportsOften: Script = async (worker) => {
      for (let n = 0; n < 6; n++) await wait(worker, 20).then(() => worker.enter("create"));
    };
    const never = 200;
    const quiet: Record<string, readonly [Phase | Script, number]> = {
      "that has yet to report anything": [() => undefined, 90],
      "that removes its cluster": ["destroy", 90],
      "that runs the test": ["test", never],
      "that waits for its turn": ["turn", never],
      "only once it has become quiet": [reportsOften, 90],
      "whose engine has passed one probe": [(worker) => wait(worker, 30).then(freeze), 90],
    };
    for (const [what, [before, expected]] of Object.entries(quiet))
      it(`${expected === never ? "waits for" : "gives up"} a worker ${what}, if its engine hangs`, async () => {
        let waited = Promise.resolve(0);
        const script: Script = async (worker) => {
          if (!what.includes("probe")) freeze();
          if (typeof before === "string") worker.enter(before);
          else await before(worker);
          return (waited = wait(worker, never)).then(() => passed);
        };
        const { exitCode } = await run([script], { cluster: { readyTimeout: "20s" } });
        assert.deepEqual([await waited, exitCode], [expected, expected === never ? 0 : 3]);
      });

    it("gives it up sooner after Ctrl-C, even during the test", async () => {
      const stop = new AbortController();
      let waited = Promise.resolve(0);
      const script: Script = async (worker) => {
        freeze();
        worker.enter("test");
        stop.abort();
        await (waited = wait(worker, never));
      };
      const { exitCode } = await run([script], { signal: stop.signal });
      assert.deepEqual([await waited, exitCode], [30, 130]);
    });

    it("shows a failure at once", async () => {
      assert.deepEqual([(await run([finishes(failed)])).exitCode, shown()], [5, "failed"]);
      assert.partialDeepStrictEqual(events, [{ kind: "judged", result: { displayName: "mesos=1.11.0" } }]);
    });

    for (const [keep, kept] of [
      ["never", ["", ""]],
      ["on-failure", ["", "failed"]],
      ["always", ["passed", "passed,failed"]],
    ] as const)
      it(`tells the workers of two attempts what --keep ${keep} keeps`, async () => {
        const asked: string[] = [];
        const script: Script = ({ job }) => {
          asked.push(
            Object.keys(job.keep)
              .filter((key) => job.keep[key as keyof CellJob["keep"]])
              .join(),
          );
          return failed;
        };
        await run([script, script], { keep, retries: 1 });
        assert.deepEqual(asked, kept);
        assert.deepEqual(
          events.flatMap((event) => (event.kind === "retry" ? event.attempt : [])),
          [2],
        );
      });

    for (const [what, readOnly, kept, expected] of [
      ["can write to a folder that both mount", false, true, "mesos=1.11.0"],
      ["only reads it", true, true, undefined],
      ["was removed", false, false, undefined],
    ] as const)
      it(`${expected ? "tells" : "does not tell"} its worker of an earlier cell's cluster that ${what}`, async () => {
        const told: unknown[] = [];
        const script: Script = ({ job }) => (told.push(job.keptWriter), { ...passed, kept });
        const mounts = [{ source: machines.at("bin"), target: "/shared", readOnly }];
        await run([script, script], { versions: ["1.11.0", "1.10.0"], cluster: { agents: [{ mounts }] } });
        assert.deepEqual(told, [undefined, expected]);
      });

    it("lacks a prerequisite if its cluster cannot be planned", async () => {
      replace(changes, "planChange", () => Promise.reject(new Error("no subnet")));
      assert.equal(line(await only([])), "error 3 here: the cell could not be started (no subnet)");
    });
  });

  describe("whose worker dies", () => {
    const dies: Script = () => "SIGSEGV";
    const withoutEngine: Script = () => (machines.withoutEngine.push("local"), "SIGSEGV");
    const cause = { id: "oom", text: "no memory" } as const;
    for (const [what, script, left, expected] of [
      ["is an error", dies, [], /^error 1 .* ended unexpectedly \(SIGSEGV\)\nsee .*cell\.log$/],
      ["is one even if its test has passed", after(passed, 2, dies), [], /^error 1 /],
      ["blames an engine that stopped", withoutEngine, [], /^error 3 .*engine stopped/],
      [
        "keeps its verdict if only the removal remained",
        after(failed, 3, dies),
        ["v"],
        /^failed 5 .*\n.*: v$/,
      ],
      ["reports a removal that fails", dies, new Error("busy"), /\ncould not be removed: all of .* \(busy;/],
    ] as const)
      it(what, async () => {
        replace(evidence, "keepEvidence", () => ({ cause, story: [], warnings: [] }));
        const removed = replace(removal, "removeCluster", () =>
          left instanceof Error ? Promise.reject(left) : Promise.resolve(left),
        );
        const cell = await only([script]);
        assert.match(line(cell), expected);
        assert.deepEqual([removed, cell.kept], [[[cell.name]], false]);
        assert.equal(cell.cause?.id, cell.verdict === "error" ? "oom" : undefined);
      });

    it("is interrupted if the second Ctrl-C has killed it, and only its processes are ended", async () => {
      const giveUp = new AbortController();
      const removed = replace(removal, "removeCluster", () => []);
      const cell = await only([() => giveUp.abort()], { giveUp: giveUp.signal });
      assert.deepEqual([cell.verdict, ended, removed], ["interrupted", [cell.name], []]);
    });
  });

  describe("that started ahead of its turn", () => {
    let removed: readonly (readonly unknown[])[];
    beforeEach(() => {
      removed = replace(delegation, "delegateRemoval", () => ({ left: [] }));
      mock.timers.reset();
      mock.timers.enable({ apis: ["setInterval"] });
    });

    /** Returns the second of two cells. The first one's test lasts until that cell's first worker has begun. */
    async function ahead(scripts: readonly Script[], first = passed, setting: Setting = {}) {
      const begun = new AbortController();
      const earlier: Script = async (worker) => {
        worker.enter("test");
        // The scheduler needs a measurement of the load.
        while (!begun.signal.aborted) await tick().then(() => mock.timers.tick(1000));
        await tick();
        return first;
      };
      const later: Script = (worker) => {
        assert.equal(worker.job.isAhead, true);
        machines.file(`${worker.job.out}/early.log`, "");
        begun.abort();
        return scripts[0]!(worker);
      };
      const options = { versions: ["1.11.0", "1.10.0"], lookAhead: "always", ...setting } as const;
      return (await run([earlier, later, ...scripts.slice(1)], options)).cells[1]!;
    }

    it("keeps the verdict of its test", async () => {
      const inTurn: Script = (worker) => aborted(worker.turn).then(() => finishes(failed)(worker));
      assert.match(line(await ahead([inTurn])), /^failed 5/);
    });

    for (const left of [[], ["volume v"]])
      it(`gets a new cluster in its turn if the first was not ready, and left ${left.length} objects`, async () => {
        const second: Script = (worker) => {
          assert.deepEqual([worker.job.isAhead, worker.turn.aborted], [false, true]);
          assert.deepEqual(
            removed.map(([name]) => name),
            left.map(() => path.basename(worker.job.out)),
          );
          return passed;
        };
        const { verdict, evidence: files, warningIds } = await ahead([() => ({ ...notReady, left }), second]);
        assert.deepEqual([verdict, files, warningIds?.[0]], ["passed", [], "replaced-cluster"]);
      });

    it("is skipped, and not judged, if its turn never comes", async () =>
      assert.match(
        line(await ahead([() => notReady], failed, { failFast: true })),
        /^skipped 0 .*--fail-fast/,
      ));
  });
});
