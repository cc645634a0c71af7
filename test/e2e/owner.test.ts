import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import * as fc from "fast-check";
import { readRecord, recordCluster } from "../../core/records/cluster-record";
import { holdersOf } from "../../core/records/holds/hold";
import { selectedEngine } from "../../core/inventory/own-engine";
import { docker } from "../../core/engine/docker";
import { trySignal } from "../../core/system/process-name";
import { preparedCluster } from "../helpers/prepared-cluster";
import { clusterSpec, planInputs } from "../unit/fixtures";
import { until } from "../helpers/until";
import { Project } from "../helpers/warm-project";
import { clusterText, labelled, patient, reportOf, root, type Running, uniqueName } from "../helpers/harness";

function clusterSettings(agents = 1): Record<string, unknown> {
  return {
    timings: "fast",
    masters: { flags: patient },
    agents: [{ count: agents, resources: "cpus:1;mem:512" }],
  };
}

function writeCluster(project: Project, file: string, name: string, agents: number): void {
  const cluster = { name, mesos: { version: "1.8.1", image: "apache" }, ...clusterSettings(agents) };
  project.scratch.file(file, clusterText(cluster));
}

describe("a test in a cell", () => {
  it("may kill, start, drill and upgrade its own cluster, but not remove it @long", async () => {
    await using project = new Project();
    writeCluster(project, "cluster.yaml", "replaced-by-the-name", 1);
    const script = `set -e; c=$MESOS_MATRIX_CLUSTER
      "$0" kill $c agent-1; "$0" start $c
      "$0" drill $c agent-restarts --when now
      if "$0" down $c 2>refused; then exit 1; fi
      "$0" upgrade $c --to 1.11.0 --file cluster.yaml
      curl -s "$MESOS_MATRIX_MASTER/version"`;
    const command = ["sh", "-c", script, path.join(root, "bin", "mesos-matrix")];
    const test = { framework: false, timeout: "4m" };
    project.write({ versions: ["1.8.1"], cluster: clusterSettings(), command, test });
    const { stdout, stderr } = await project.cli("run", "matrix.yaml", "--json");
    const [cell] = reportOf(stdout).cells;
    assert.equal(cell?.verdict, "passed", `${stderr}${cell?.testTail.join("\n")}`);
    assert.match(cell.testTail.join(""), /"version":"1\.11\.0"/);
    assert.match(readFileSync(project.scratch.at("refused"), "utf8"), /by process \d+ for a test/);
    assert.deepEqual(
      [await labelled(`mesos-matrix.cluster=${cell.name}`), project.filesOf(cell.name)],
      [[], []],
    );
  });
});

/** One of two commands that run at the same time. `NAME` stands for the cluster's name. */
interface Turn {
  readonly command: string;
  /** What gets SIGKILL: the command alone, or with its workers and watchdogs. */
  readonly victim: "none" | "command" | "tree";
  /** The milliseconds between the first hold on the cluster and the SIGKILL. */
  readonly delay: number;
}

const faults = ["kill NAME agent-1", "start NAME", "drill NAME agent-restarts --when now --recovery 20s"];
const removals = ["down NAME", "gc NAME"];
const updates = [
  "up one.yaml --yes",
  "up two.yaml --yes",
  "upgrade NAME --to 1.11.0 --yes",
  "extend NAME --ttl 1h",
];
const temporaryUp = "up one.yaml -- sleep 1";

function turns(commands: readonly string[], victims: readonly Turn["victim"][]): fc.Arbitrary<Turn> {
  // A removal takes a fraction of a second, and a creation several seconds.
  const delay = fc.noBias(fc.oneof(...[300, 3000, 10_000].map((max) => fc.integer({ min: 0, max }))));
  return fc.record({ command: fc.constantFrom(...commands), victim: fc.constantFrom(...victims), delay });
}

function descendantsOf(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`)
      .flatMap((task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").split(" "))
      .filter((word) => word !== "")
      .flatMap((word) => [Number(word), ...descendantsOf(Number(word))]);
  } catch {
    return [];
  }
}

function kill({ child }: Running, victim: Turn["victim"]): void {
  if (victim === "none" || child.pid === undefined || child.exitCode !== null) return;
  for (const pid of [child.pid, ...(victim === "tree" ? descendantsOf(child.pid) : [])]) {
    trySignal(pid, "SIGKILL");
  }
}

/** A project with one cluster, on which commands race. */
class Race implements AsyncDisposable {
  readonly project = new Project();
  readonly name = uniqueName("race");
  /** Everything that has happened, for the message of a failed assertion. */
  story = "";

  constructor() {
    writeCluster(this.project, "one.yaml", this.name, 1);
    writeCluster(this.project, "two.yaml", this.name, 2);
  }

  /** Runs the commands at once, and waits until no process holds the cluster. */
  async play(pair: readonly Turn[]): Promise<void> {
    this.story += `\n== ${JSON.stringify(pair)}\n`;
    await Promise.all(pair.map((turn) => this.#play(turn)));
    await until("the end of all holds", () => !this.#isHeld() || undefined, 180);
  }

  async cli(...args: string[]): Promise<{ readonly code: number | null; readonly stdout: string }> {
    const { code, stdout, stderr } = await this.project.cli(...args);
    this.story += `-- ${args.join(" ")}: ${code}\n${args.includes("--json") ? "" : stdout}${stderr}`;
    return { code, stdout };
  }

  async leftovers(): Promise<string[]> {
    return [...(await labelled(`mesos-matrix.cluster=${this.name}`)), ...this.project.filesOf(this.name)];
  }

  async #play({ command, victim, delay }: Turn): Promise<void> {
    const running = this.project.start(...command.replace("NAME", this.name).split(" "));
    await until("a hold", () => this.#isHeld() || running.child.exitCode !== null || undefined, 180);
    await Promise.race([pause(delay, undefined, { ref: false }), running.ended]);
    kill(running, victim);
    const { code, stderr } = await running.ended;
    this.story += `-- ${command}: ${code}\n${stderr}`;
    // The worker of a killed command may report that its parent is gone in any way.
    if (code !== null) assert.doesNotMatch(stderr, /^\s+at .*:\d+:\d+\)?$/m, `a stack trace${this.story}`);
  }

  #isHeld(): boolean {
    return this.project.inState(() => holdersOf(this.name)).length > 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.project.cli("down", this.name);
    await this.project[Symbol.asyncDispose]();
  }
}

describe("random pairs of commands, some of them killed", () => {
  for (const [permanent, tag] of [
    [4, " @long"],
    [40, " @soak"],
  ] as const)
    it(`leave a permanent cluster whole, or with a report of what is missing (${permanent} pairs)${tag}`, async function () {
      this.timeout(permanent * 180_000);
      await using race = new Race();
      const { name, project } = race;
      const turn = turns([...faults, ...removals, ...updates], ["none", "command", "tree"]);
      for (const pair of await fc.sample(fc.tuple(turn, turn), { numRuns: permanent })) {
        if (project.inState(() => readRecord(name)) === undefined)
          assert.equal((await race.cli("up", "one.yaml")).code, 0, race.story);
        assert.equal(project.inState(() => readRecord(name))?.engine, await selectedEngine());
        await race.play(pair);
        assert.equal((await race.cli("gc", name)).code, 0, race.story);
        if (project.inState(() => readRecord(name)) === undefined) {
          assert.ok(
            pair.some(({ command }) => command.startsWith("down")),
            `it was lost${race.story}`,
          );
          assert.deepEqual(await race.leftovers(), [], race.story);
          continue;
        }
        const { code, stdout } = await race.cli("status", name, "--json");
        const { nodes, missing } = JSON.parse(stdout) as {
          nodes: { container: string }[];
          missing: string[];
        };
        const running = await docker(["ps", "--filter", "status=running", "--format", "{{.Names}}"]);
        const isWhole = nodes.every(({ container }) => running.split("\n").includes(container));
        assert.ok(code === 0 ? isWhole : code === 4 && missing.length > 0, `${stdout}${race.story}`);
      }
      assert.equal((await race.cli("down", name)).code, 0, race.story);
      assert.deepEqual(await race.leftovers(), [], race.story);
    });

  for (const [temporary, tag] of [
    [2, ""],
    [12, " @soak"],
  ] as const)
    it(`leave nothing of a temporary cluster after gc (${temporary} pairs)${tag}`, async function () {
      this.timeout(temporary * 450_000);
      await using race = new Race();
      const other = turns([...faults, ...removals], ["none", "command", "tree"]);
      for (const pair of await fc.sample(fc.tuple(turns([temporaryUp], ["command", "tree"]), other), {
        numRuns: temporary,
      })) {
        await race.play(pair);
        // Repeat gc, because the engine may finish creating a container after Pulumi was killed.
        const isGone = async (): Promise<true | undefined> =>
          ((await race.cli("gc", race.name)).code === 0 && (await race.leftovers()).length === 0) ||
          undefined;
        await until("the removal", isGone, 60, 1000).catch(async () =>
          assert.deepEqual(await race.leftovers(), [], race.story),
        );
      }
    });
});

describe("up after kill -9 of up -- CMD @soak", () => {
  it("replaces the leftover with a permanent cluster", async () => {
    await using race = new Race();
    const { name, project } = race;
    await race.cli("up", "one.yaml", "--", "sh", "-c", "kill -9 $PPID");
    assert.notEqual((await project.listed(name))?.expires, undefined, race.story);
    assert.equal((await race.cli("up", "one.yaml")).code, 0, race.story);
    const { owner, expires, running } = (await project.listed(name)) ?? {};
    assert.deepEqual([owner, expires, running], [undefined, undefined, 3], race.story);
    assert.match((await race.cli("gc", name)).stdout, /stays: it has no expiry date/);
  });
});

describe("an up that is refused after its planning", () => {
  it("leaves the cluster's record as it was", async () => {
    await using race = new Race();
    const { name, project } = race;
    const prepared = preparedCluster(clusterSpec({ name }), planInputs());
    project.inState(() => recordCluster(prepared, "unix:///elsewhere/docker.sock"));
    const before = project.inState(() => readRecord(name));
    assert.equal((await race.cli("up", "two.yaml")).code, 3, race.story);
    assert.match(race.story, /is on the Docker engine unix:\/\/\/elsewhere/);
    assert.deepEqual(
      project.inState(() => readRecord(name)),
      before,
    );
    await race.cli("down", name, "--forget-host", "local");
  });
});
