// Two colleagues who take turns with one cluster and one state. They do what the messages tell them, and nothing else.
import { withConsent } from "../consent";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { PreviewReport } from "../../../automation/preview/report";
import { finish } from "../../lab/run";
import { Workstation } from "../../lab/workstation";
import { clusterText, type Ended, type Running, Scratch, start, succeeds, uniqueName } from "../harness";
import type { Forecast } from "../losses/judge";
import { now, writeProgram } from "../team";

export type Tool = "pulumi" | "cli";

export class Colleagues implements AsyncDisposable {
  readonly name = uniqueName("life");
  readonly #backend = new Scratch();
  readonly #team: readonly [Workstation, Workstation];
  #turn = 0;
  #latest: Running | undefined;

  constructor(readonly tool: Tool) {
    const shared = {
      PULUMI_BACKEND_URL: `file://${this.#backend.path}?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE: "team",
    };
    const launch: typeof start = (...args) => (this.#latest = start(...args));
    this.#team = [new Workstation(shared, launch), new Workstation(shared, launch)];
  }

  async createStack(): Promise<void> {
    if (this.tool === "cli") return;
    await succeeds(this.#user.pulumi(["stack", "init"]));
    const config = readFileSync(path.join(this.#user.project, "Pulumi.dev.yaml"), "utf8");
    this.#team[1].file("Pulumi.dev.yaml", config);
  }

  takeTurns(): void {
    this.#turn++;
  }

  write(cluster: object): void {
    const file = clusterText(cluster, this.name);
    if (this.tool === "cli") this.#user.file("cluster.yaml", file);
    else writeProgram(this.#user, { name: this.name, ...cluster });
  }

  cli(...args: string[]): Promise<Ended> {
    return this.#user.cli(args);
  }

  up(...flags: string[]): Promise<Ended> {
    return this.tool === "cli"
      ? this.cli("up", "cluster.yaml", ...flags)
      : withConsent((...consent) => this.#user.pulumi(["up", ...now, ...flags, ...consent]));
  }

  destroy(): Promise<Ended> {
    return this.tool === "cli" ? this.cli("down", this.name) : this.#user.pulumi(["destroy", ...now]);
  }

  async preview(): Promise<Forecast> {
    const subject = this.tool === "cli" ? ["cluster.yaml"] : ["--stack", "dev"];
    const { cluster } = JSON.parse(
      await succeeds(this.cli("preview", ...subject, "--json")),
    ) as PreviewReport;
    const changes = cluster?.changes ?? assert.fail("the preview is about no cluster");
    return {
      losses: changes.flatMap(({ losses }) => losses),
      kept: changes.flatMap(({ kept }) => kept),
      isInspected: true,
    };
  }

  /**
   * Updates the cluster, and follows each piece of advice that it prints.
   * @returns what the update said about deleted data
   */
  async upAsAdvised(): Promise<string | undefined> {
    const flags = new Set<string>();
    const transcript = [] as string[];
    let alarm: string | undefined;
    for (;;) {
      const { code, stdout, stderr } = await this.up(...flags);
      const said = stdout + stderr;
      transcript.push(`$ up ${[...flags].join(" ")} (exit code ${code})\n${said}`);
      const warning = /warning: (?:(?!warning: )[^])*?data-deleted[^]*?(?=\n\s*\n|warning: |$)/.exec(
        said,
      )?.[0];
      alarm ??= this.tool === "pulumi" ? warning : said.includes("data-deleted") ? said : undefined;
      const advice = /pulumi cancel|pass --yes|pulumi up --refresh|mesos-matrix start/.exec(said)?.[0];
      // Pulumi prints its warnings again at the end, although the update may have dealt with them.
      if (code === 0 && (advice === undefined || (await this.cli("status", this.name)).code === 0))
        return alarm;
      assert.ok(advice !== undefined && transcript.length < 5, transcript.join("\n"));
      process.stdout.write(`         as advised: ${advice}\n`);
      if (advice === "pulumi cancel") await succeeds(this.#user.pulumi(["cancel", "--yes"]));
      else if (advice === "mesos-matrix start") await succeeds(this.cli("start", this.name));
      else flags.add(advice.split(" ").at(-1)!);
    }
  }

  /** Runs the `forget-host` command that a message names. */
  forgetAsAdvised(message: string, ...flags: string[]): Promise<Ended> {
    const [, args = ""] = /mesos-matrix (forget-host \S+ \S+)/.exec(message) ?? assert.fail(message);
    return this.cli(...args.replaceAll("'", "").split(" "), ...flags);
  }

  /** Signals every process of the running command, as Ctrl-C or the end of a CI job does. */
  async signal(name: "INT" | "KILL"): Promise<void> {
    const { pid = 0 } = this.#latest?.child ?? {};
    const family = await familyOf(pid, name === "INT" ? ["--pgroup", "0"] : []);
    await finish(["kill", `-${name}`, ...family.map(String)]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const one of this.#team) await one[Symbol.asyncDispose]();
    this.#backend[Symbol.dispose]();
  }

  get #user(): Workstation {
    return this.#team[this.#turn % 2]!;
  }
}

async function familyOf(pid: number, filter: readonly string[]): Promise<number[]> {
  const { stdout } = await finish(["pgrep", "--parent", String(pid), ...filter]);
  const children = stdout.split("\n").filter(Boolean).map(Number);
  return [pid, ...(await Promise.all(children.map((child) => familyOf(child, filter)))).flat()];
}
