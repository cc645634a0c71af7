import assert from "node:assert/strict";
import { realpathSync } from "node:fs";
import * as path from "node:path";
import { exchangeFile, type Message, readExchange } from "../../automation/observation/exchange/message";
import { allWarm } from "../../core/records/warm-record";
import type { CellResult, RunReport } from "../../automation/report/run-report";
import { exampleContainers } from "./containers-example";
import { cli, patient, reportOf, root, Scratch } from "./harness";

interface Settings {
  readonly axes: object;
  readonly drill: object;
  readonly mistake?: string;
  readonly cluster?: object;
  readonly test?: object;
}

/** Returns a matrix file like examples/containers/sweep.yaml, which works from any folder and on a busy machine. */
export function sweepFile({ axes, drill, mistake = "", cluster, test }: Settings): string {
  const { db, scheduler } = exampleContainers();
  const environment = { ...scheduler.environment, MISTAKE: mistake };
  return JSON.stringify({
    ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix", axes },
    cluster: {
      ...{ mesos: { version: "1.11.0", image: "apache" }, timings: "fast", masters: { flags: patient } },
      agents: [{ resources: "cpus:1;mem:512" }],
      containers: { db, scheduler: { ...scheduler, environment } },
      ...cluster,
    },
    test: {
      command: ["node", path.join(root, "examples/containers/sweep.js")],
      timeout: "5m",
      drill,
      ...test,
    },
  });
}

/** A folder whose runs share warm clusters, if they reuse any. Disposing of it removes them. */
export class RunFolder implements AsyncDisposable {
  readonly scratch = new Scratch();

  readonly #out: string;

  /** @param out the folder for the runs, if they should outlive this one */
  constructor(
    readonly reuses = true,
    out?: string,
  ) {
    this.#out = out ?? this.scratch.at("runs");
  }

  async run(text: string, ...args: string[]): Promise<RunReport> {
    const { scratch } = this;
    const argv = [
      "run",
      scratch.file("matrix.yaml", text),
      "--json",
      "--strict",
      ...(this.reuses ? ["--reuse"] : []),
      ...args,
    ];
    const { stdout, stderr } = await cli([...argv, "--out", this.#out], { cwd: scratch.path, seconds: 3600 });
    assert.notEqual(stdout, "", stderr);
    return reportOf(stdout);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const own = allWarm().filter(({ folder }) => folder === realpathSync(this.scratch.path));
    await Promise.all(own.map(({ name }) => cli(["down", name])));
    this.scratch[Symbol.dispose]();
  }
}

/** Lists the cells that did not pass, each with its verdict and reason. */
export function failuresIn({ cells }: RunReport): string[] {
  return cells.flatMap(({ displayName, verdict, reason }) =>
    verdict === "passed" ? [] : `${displayName}: ${verdict}: ${reason}`,
  );
}

/** Checks that each drill has swept a task's whole launch, and that every step had its fault and was compared. */
export function assertWholeSweepPassed(report: RunReport, drills: readonly string[]): void {
  assert.deepEqual(failuresIn(report), []);
  const uncompared = report.cells.flatMap(({ displayName, drill, reason }) => {
    const claim = drill?.claims.find(({ id }) => id === "outcome");
    return claim?.outcome === "passed" ? [] : `${displayName}: ${claim?.message ?? reason}`;
  });
  assert.deepEqual(uncompared, []);
  const swept = report.cells.map(({ coordinates: { drill, when } }) => `${drill} ${when}`);
  const launch = [
    ...["SUBSCRIBE", "ACCEPT", "ACKNOWLEDGE TASK_RUNNING"].flatMap((call) => [
      `before ${call}`,
      `after ${call}`,
    ]),
    ...["SUBSCRIBED", "OFFERS", "UPDATE TASK_RUNNING"].map((event) => `before ${event}`),
  ];
  const wanted = drills.flatMap((drill) => launch.map((step) => `${drill} ${step}`));
  assert.deepEqual(
    wanted.filter((step) => !swept.includes(step)),
    [],
  );
  assert.equal(report.exitCode, 0);
}

/** Returns the messages of a cell's record, which must be complete. The restart of a master may leave a minor gap. */
export function messagesOf({ out }: RunReport, { name }: CellResult, hasRestart = false): readonly Message[] {
  const exchange = readExchange(path.join(out, name, exchangeFile)) ?? assert.fail("there is no record");
  assert.deepEqual(
    exchange.gaps.filter(({ minor }) => !(hasRestart && minor)),
    [],
  );
  return exchange.messages;
}

/** Checks in the record that Mesos got the first ACCEPT, and that nothing reached the scheduler until it was back. */
export function assertDiedAfterAccept(messages: readonly Message[]): void {
  const scheduling = messages.filter(({ protocol }) => protocol === "json");
  const at = scheduling.findIndex(({ type }) => type === "ACCEPT");
  const [accept, next, ...later] = scheduling.slice(at);
  assert.deepEqual([accept?.kind, next?.kind, next?.type], ["call", "call", "SUBSCRIBE"]);
  const old = new Set(scheduling.slice(0, at + 1).map(({ connection }) => connection));
  assert.deepEqual(
    later.filter(({ connection }) => old.has(connection)),
    [],
  );
  const [, task = ""] = /"task_id":(\{.*?\})/.exec(JSON.stringify(accept?.body)) ?? [];
  const updates = later.filter(({ type }) => type === "UPDATE").map(({ body }) => JSON.stringify(body));
  assert.ok(updates.some((text) => text.includes(`"task_id":${task}`) && text.includes("SOURCE_EXECUTOR")));
}
