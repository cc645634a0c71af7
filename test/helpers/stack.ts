import { rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { type Ended, root, start, uniqueName } from "./harness";

/**
 * A Pulumi stack in this repository that tests operate through `bin/pulumi`, as a user would. Disposing of
 * the object removes the stack's config file.
 */
export class TestStack {
  readonly name = uniqueName("it");
  readonly #file = path.join(root, `Pulumi.${this.name}.yaml`);

  /** @param seconds the time limit of each command */
  constructor(private readonly seconds = 200) {}

  /** Writes the stack's cluster config as JSON, which is valid YAML. */
  configure(cluster: Readonly<Record<string, unknown>>): void {
    writeFileSync(this.#file, JSON.stringify({ config: { "mesos-matrix:cluster": cluster } }, null, 2));
  }

  /** Writes the stack's config file verbatim. */
  configureText(text: string): void {
    writeFileSync(this.#file, text);
  }

  pulumi(...args: readonly string[]): Promise<Ended> {
    return start(["bin/pulumi", ...args, "--stack", this.name, "--non-interactive"], {
      seconds: this.seconds,
    }).ended;
  }

  /** Runs a Pulumi command on the stack and returns its output. Throws if the exit code is not 0. */
  async must(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.pulumi(...args);
    if (code !== 0)
      throw new Error(`pulumi ${args.join(" ")} exited with ${code ?? "a signal"}:\n${stdout}${stderr}`);
    return stdout;
  }

  async init(): Promise<void> {
    const { code, stderr } = await start(["bin/pulumi", "stack", "init", this.name]).ended;
    if (code !== 0) throw new Error(stderr);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.pulumi("destroy", "--yes", "--skip-preview");
    await start(["bin/pulumi", "stack", "rm", this.name, "--yes", "--force"]).ended;
    rmSync(this.#file, { force: true });
  }
}

/** Extracts the resource counts per operation from the events of `up --json` or `refresh --json`. */
export function changes(events: string): Record<string, number> {
  const summaries = events
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line) as { summaryEvent?: { resourceChanges: Record<string, number> } })
    .flatMap((event) => (event.summaryEvent === undefined ? [] : [event.summaryEvent.resourceChanges]));
  const [summary] = summaries;
  if (summary === undefined) throw new Error(`no summary in:\n${events}`);
  return summary;
}
