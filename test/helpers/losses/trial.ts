// Makes each edit of a chain on a real cluster, and holds its previews against what then happens.
import assert from "node:assert/strict";
import type { Suite } from "mocha";
import { undoesMarathonEdit } from "../../../core/update/losses/apps";
import type { LabHost } from "../../lab/host";
import { succeeds, uniqueName } from "../harness";
import { type Chain, type Settings, type Step, stepsOf } from "./chain";
import { fill } from "./contents";
import { type Fate, fatesOf, type Forecast, label, type Thing, wrongAlarm, wrongPromises } from "./judge";
import { observe } from "./observer";
import { dataWarningIn, Repository } from "./repository";
import { Site } from "./site";

/** The external inputs of a chain of edits. */
export interface Surroundings {
  /** The value of each placeholder. `<name>` is always there, and is the cluster's first name. */
  readonly values?: Readonly<Record<string, string>>;
  /** The lab's hosts, if the cluster runs there. */
  readonly hosts?: readonly LabHost[];
}

/**
 * Declares one test for each edit. They share a cluster, but none depends on another: if the cluster does not have
 * an edit's earlier settings, because a test was left out or its update failed, it is created anew with them.
 * @param surroundings is called after the suite's own `before` hooks
 */
export function tryEdits(suite: Suite, chain: Chain, surroundings: () => Surroundings = () => ({})): void {
  suite.timeout(1_800_000);
  let trial: Trial | undefined;
  after(() => trial?.end());
  for (const step of stepsOf(chain))
    it(titleOf(step), async () => {
      if (trial?.deployed !== step.before) {
        await trial?.end();
        trial = new Trial(chain, surroundings());
        await trial.begin(step.before);
      }
      await trial.take(step);
    });
}

class Trial {
  /** The cluster's settings, unless an update has left it in an unknown state. */
  deployed: Settings | undefined;
  readonly #name = uniqueName("edits");
  readonly #repository: Repository;
  #things: readonly Thing[] | undefined;

  constructor(
    private readonly chain: Chain,
    private readonly surroundings: Surroundings,
  ) {
    this.#repository = new Repository(chain.tool, this.#name);
  }

  async begin(settings: Settings): Promise<void> {
    const files = Object.entries(this.chain.files ?? {});
    this.#repository.addFiles(Object.fromEntries(files.map(([name, text]) => [name, this.#filledIn(text)])));
    this.#write(settings);
    await this.#repository.create();
    this.deployed = settings;
  }

  async take(step: Step): Promise<void> {
    this.deployed = undefined;
    this.#write(step.before);
    this.#repository.commit();
    using site = this.#site(step.before);
    const before = await fill(site, this.#things);
    this.#write(step.after);
    await (step.refusal === undefined
      ? this.#judge(step, before)
      : this.#expectRefusal(step, step.refusal, before));
  }

  async end(): Promise<void> {
    using repository = this.#repository;
    await succeeds(repository.destroy());
  }

  async #judge({ after }: Step, before: readonly Thing[]): Promise<void> {
    const [ofCommit, ofDeployed] = await Promise.all([
      this.#repository.previewAgainstCommit(),
      this.#repository.previewAgainstDeployed(),
    ]);
    const alarm = await this.#apply();
    const fates = await this.#fates(before, after);
    const faults = [
      // No file shows that `fill` has scaled an app in Marathon, so only the other preview can know what that loses.
      ...wrongPromises(
        { ...ofCommit, losses: [...ofCommit.losses, ...ofDeployed.losses.filter(undoesMarathonEdit)] },
        fates,
      ).map((line) => `--against: ${line}`),
      ...wrongPromises(ofDeployed, fates).map((line) => `deployed: ${line}`),
      ...wrongAlarm(alarm, ofDeployed, fates).map((line) => `${this.chain.tool}: ${line}`),
    ];
    const facts = [
      `lost: ${listOf(fates.filter(({ isLost }) => isLost))}`,
      `--against said: ${summaryOf(ofCommit)}`,
      `deployed said: ${summaryOf(ofDeployed)}`,
    ];
    if (process.env.SHOW_LOSSES !== undefined) process.stdout.write(`${[...facts, ...faults].join("\n")}\n`);
    if (faults.length > 0) assert.fail([...faults, "", ...facts, alarm ?? ""].join("\n"));
  }

  /** Runs the update, and returns what it said about deleted data. The settings confirm every other danger. */
  async #apply(): Promise<string | undefined> {
    const first = await this.#repository.up();
    const output = first.stdout + first.stderr;
    if (this.chain.tool === "pulumi up") {
      assert.equal(first.code, 0, output);
      return dataWarningIn(output);
    }
    if (first.code === 0) return undefined;
    assert.ok(first.code === 2 && first.stderr.includes("data-deleted"), output);
    await succeeds(this.#repository.up("--yes"));
    return first.stderr;
  }

  async #expectRefusal(step: Step, refusal: RegExp, before: readonly Thing[]): Promise<void> {
    const { code, stdout, stderr } = await this.#repository.up("--yes");
    assert.notEqual(code, 0, stdout + stderr);
    assert.match(stdout + stderr, refusal);
    const fates = await this.#fates(before, step.before);
    assert.deepEqual(fates.filter(({ isLost }) => isLost).map(label), []);
  }

  async #fates(before: readonly Thing[], settings: Settings): Promise<Fate[]> {
    using site = this.#site(settings);
    this.#things = await observe(site);
    this.deployed = settings;
    return fatesOf(before, this.#things);
  }

  #site(settings: Settings): Site {
    const { name = this.#name, target } = this.#filled(settings) as {
      name?: string;
      target?: { hosts?: { name: string; address: string }[] };
    };
    const hosts = target?.hosts?.map(
      (host) =>
        [host.name, this.surroundings.hosts!.find(({ address }) => address === host.address)!] as const,
    );
    return new Site(name, hosts && Object.fromEntries(hosts));
  }

  #write(settings: Settings): void {
    this.#repository.write(this.#filled(settings));
  }

  #filled(settings: Settings): object {
    return JSON.parse(this.#filledIn(JSON.stringify(settings))) as object;
  }

  #filledIn(text: string): string {
    const values: Readonly<Record<string, string>> = { name: this.#name, ...this.surroundings.values };
    return text.replaceAll(
      /<(\w+)>/g,
      (all, key: string) => values[key] ?? assert.fail(`${all} has no value`),
    );
  }
}

function titleOf({ title, refusal }: Step): string {
  return refusal === undefined
    ? `are true if ${title}`
    : `cannot mislead if ${title}, because up refuses that`;
}

function summaryOf({ losses, kept }: Forecast): string {
  const lost = losses.map((loss) => `${label(loss)} (${loss.certainty})`).join(", ");
  return `loses ${lost || "nothing"}; keeps ${listOf(kept)}`;
}

function listOf(all: readonly Omit<Thing, "mark">[]): string {
  return [...new Set(all.map(label))].join(", ") || "nothing";
}
