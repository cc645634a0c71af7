// Plays the rounds of history.ts on a real cluster, and holds each preview against what its update then does.
import assert from "node:assert/strict";
import type { PreviewReport } from "../../../automation/preview/report";
import { finish } from "../../lab/run";
import { debian } from "../containers-example";
import { type Ended, Scratch, succeeds, uniqueName } from "../harness";
import { checkOut } from "../released-tree";
import type { Settings } from "./chain";
import { addApps, addVolume, addWeight, fill } from "./contents";
import { describeRound, failing, filesOf, firstShape, type Round, settingsOf, type Shape } from "./history";
import { fatesOf, label, type Thing, wrongAlarm, wrongPromises } from "./judge";
import { uneditedKeys } from "./keys";
import { ghostAgents, observe, planted } from "./observer";
import { dataWarningIn, forecastOf, Repository, type Tool } from "./repository";
import { Site } from "./site";

const lastRelease = "6c02ebd3";

/** Plays rounds on one cluster. If a round cannot be finished, the next gets a new cluster. */
export async function playHistory(tool: Tool, rounds: readonly Round[]): Promise<void> {
  await using history = new History(tool);
  const failures: string[] = [];
  for (const [i, round] of rounds.entries()) {
    const title = `${i + 1}. ${describeRound(round)}`;
    process.stdout.write(`      ${title}\n`);
    await history.play(round).catch((error: unknown) => {
      failures.push(title);
      process.stdout.write(`FAILED: ${error instanceof Error ? error.stack : String(error)}\n`);
    });
  }
  assert.deepEqual(failures, []);
}

/** The settings that the cluster may have before a round's update. */
function shapesBefore({ before, past }: Round): Shape[] {
  if (past.kind === "rollback") return [past.to];
  return past.kind === "failed" ? [before, past.attempted] : [before];
}

class History implements AsyncDisposable {
  readonly #name = uniqueName("history");
  readonly #site = new Site(this.#name);
  readonly #scratch = new Scratch();
  #repository: Repository | undefined;
  #shape: Shape | undefined;
  #released: string | undefined;

  constructor(private readonly tool: Tool) {}

  async play(round: Round): Promise<void> {
    const repository = await this.#deployed(round);
    this.#shape = undefined;
    await this.#inImageVolume(`echo ${uniqueName("row")} >row`);
    const before = [...(await this.#imageVolume()), ...(await this.#livePast(round, repository))];
    this.#write(repository, round.after);
    const previewed = await this.#preview(repository);
    const report = JSON.parse(previewed.stdout) as PreviewReport;
    const { warning, output } = await this.#update(repository, round, previewed.code === 11);
    this.#shape = round.after;

    const updated = await observe(this.#site);
    const ghosts = await ghostAgents(this.#site);
    // A master keeps listing what an agent has forgotten, until it restarts.
    await this.#restartMasters();
    const restarted = await observe(this.#site);
    const lasting = fatesOf(updated, restarted).filter(({ isLost }) => !isLost);
    const fates = fatesOf(before, [...(await this.#imageVolume()), ...lasting]);

    // No master lists the volumes of an agent that has been down for a while, so a preview cannot name them.
    const forecast = { ...forecastOf(report), isInspected: round.past.kind !== "down" };
    const dangers = report.cluster?.dangers.map(({ id }) => id) ?? [];
    const alarm = this.tool === "pulumi up" ? dataWarningIn(warning) : warning;
    const faults = [
      ...wrongPromises(forecast, fates),
      ...wrongAlarm(warning.includes("data-deleted") ? alarm : undefined, forecast, fates),
      ...dangers.filter((id) => !warning.includes(id)).map((id) => `only the preview has the danger ${id}`),
      ...uneditedKeys(report, settingsOf(round.after), ...shapesBefore(round).map(settingsOf)).map(
        (key) => `a row names ${key}, which was not edited`,
      ),
      ...ghosts.map((id) => `the master still waits for the agent ${id}`),
    ];
    const facts = [
      `lost: ${[...new Set(fates.filter(({ isLost }) => isLost).map(label))].join(", ")}`,
      `announced: ${forecast.losses.map((loss) => `${label(loss)} (${loss.certainty})`).join(", ")}`,
    ];
    if (process.env.SHOW_LOSSES !== undefined) process.stdout.write(`${facts.join("\n")}\n`);
    if (faults.length > 0) assert.fail([...faults, "", ...facts, output].join("\n"));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _scratch = this.#scratch;
    using _site = this.#site;
    await this.#destroy();
  }

  /** Creates the cluster anew, unless the previous round has left it as this one needs it. */
  async #deployed({ before, past }: Round): Promise<Repository> {
    if (this.#repository !== undefined && this.#shape === before && past.kind !== "released")
      return this.#repository;
    await this.#destroy();
    const repository = new Repository(this.tool, this.#name);
    this.#repository = repository;
    if (past.kind === "released") repository.use((this.#released ??= checkOut(lastRelease, this.#scratch)));
    this.#write(repository, before);
    await repository.create();
    repository.use();
    await addWeight(this.#site);
    return repository;
  }

  /** Returns what the cluster holds afterwards. */
  async #livePast({ before, past }: Round, repository: Repository): Promise<readonly Thing[]> {
    if (past.kind === "failed") {
      if (past.attempted.dbVolume !== before.dbVolume) await fill(this.#site);
      this.#write(repository, past.attempted, failing);
      const { code, stdout, stderr } = await repository.up("--yes");
      assert.ok(code !== 0 && (stdout + stderr).includes("broken"), stdout + stderr);
    }
    if (past.kind === "rollback") {
      if (before.version !== firstShape.version) {
        this.#write(repository, { ...before, version: firstShape.version });
        await succeeds(repository.up("--yes"));
      }
      // The newer Mesos must have written its own record of the volumes.
      await fill(this.#site);
      this.#write(repository, past.to);
      await succeeds(repository.up("--yes"));
    }
    if (past.kind === "by-hand" && before.marathon) await addApps(this.#site, ["/by-hand", "/shop/by-hand"]);
    if (past.kind === "by-hand" || past.kind === "rollback") await addVolume(this.#site);
    const things = await fill(this.#site);
    if (past.kind === "failed") return [...things, ...(await this.#unmountedVolumes())];
    if (past.kind !== "down") return things;
    await succeeds(finish(["docker", "stop", "--time", "1", `${this.#name}-${past.node}`]));
    if (past.restartsMasters) await this.#restartMasters();
    return things.filter(({ what, node }) => node !== past.node || !what.startsWith("tasks"));
  }

  /** If the preview is refused, the update must be too. The nodes are then started, as it advises. */
  async #preview(repository: Repository): Promise<Ended> {
    const first = await repository.detailedPreview();
    if ([0, 10, 11].includes(first.code ?? 1)) return first;
    assert.match(first.stdout + first.stderr, /nothing changed/);
    await this.#requireRefusal(() => repository.up("--yes"), /nothing changed/);
    await succeeds(repository.start());
    const second = await repository.detailedPreview();
    assert.ok([0, 10, 11].includes(second.code ?? 1), second.stdout + second.stderr);
    return second;
  }

  /** Returns the refusal of `mesos-matrix up`, or the output of `pulumi up` with its warnings. */
  async #update(
    repository: Repository,
    { savesPlan }: Round,
    isDangerous: boolean,
  ): Promise<{ warning: string; output: string }> {
    const isStack = this.tool === "pulumi up";
    const refusal = isStack || !isDangerous ? "" : await this.#requireRefusal(() => repository.up(), /--yes/);
    const { code, stdout, stderr } = await (isStack && savesPlan
      ? repository.upWithSavedPlan()
      : repository.up(...(isDangerous ? ["--yes"] : [])));
    const output = refusal + stdout + stderr;
    assert.equal(code, 0, output);
    return { warning: isStack ? output : refusal, output };
  }

  async #requireRefusal(up: () => Promise<Ended>, reason: RegExp): Promise<string> {
    const filter = `label=mesos-matrix.cluster=${this.#name}`;
    const containers = (): Promise<string> =>
      succeeds(finish(["docker", "ps", "--all", "--filter", filter, "--format", "{{.ID}} {{.Names}}"]));
    const earlier = await containers();
    const { code, stdout, stderr } = await up();
    assert.notEqual(code, 0, `the update was not refused:\n${stdout}${stderr}`);
    assert.match(stdout + stderr, reason);
    assert.equal(await containers(), earlier);
    return stdout + stderr;
  }

  /** A failed update has replaced a container, but has not yet deleted the volume that it no longer mounts. */
  async #unmountedVolumes(): Promise<Thing[]> {
    const docker = (...args: string[]): Promise<string> => succeeds(finish(["docker", ...args]));
    const prefix = `${this.#name}-volume-`;
    const listed = await docker(
      "volume",
      "ls",
      "--quiet",
      "--filter",
      "dangling=true",
      "--filter",
      `name=${prefix}`,
    );
    const things: Thing[] = [];
    for (const name of listed.split("\n").filter((line) => line !== "")) {
      const read = ["sh", "-c", `cat /data/${planted} || true`];
      const mark = await docker("run", "--rm", "--network=none", `--volume=${name}:/data`, debian, ...read);
      if (mark !== "")
        things.push({ what: "volume", host: "local", volume: name.slice(prefix.length), mark });
    }
    return things;
  }

  /** Lists the volume that the image of db declares, which has no name that the observer could know. */
  async #imageVolume(): Promise<Thing[]> {
    const mark = await this.#inImageVolume("[ ! -e row ] || cat row");
    return mark === "" ? [] : [{ what: "volume", node: "db", host: "local", volume: "/srv/db", mark }];
  }

  async #inImageVolume(script: string): Promise<string> {
    const db = (await this.#site.nodes()).find(({ key }) => key === "db");
    assert.ok(db, "db runs");
    return (await db.sh(`cd /srv/db && ${script}`)).trim();
  }

  async #restartMasters(): Promise<void> {
    const masters = (await this.#site.nodes()).filter(({ role }) => role === "master");
    const names = masters.map(({ key }) => `${this.#name}-${key}`);
    await succeeds(finish(["docker", "restart", "--time", "1", ...names]));
  }

  #write(repository: Repository, shape: Shape, change = (settings: Settings): Settings => settings): void {
    repository.addFiles(filesOf(shape));
    repository.write(change(settingsOf(shape)));
  }

  async #destroy(): Promise<void> {
    using repository = this.#repository;
    this.#repository = undefined;
    if (repository !== undefined) await succeeds(repository.destroy());
  }
}
