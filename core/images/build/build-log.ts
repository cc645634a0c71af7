import { stripVTControlCharacters } from "node:util";

/** One Dockerfile instruction, as shown in the build log. */
export interface BuildStep {
  /**
   * The step number, such as `2/5`. BuildKit and the legacy builder number the same Dockerfile differently.
   */
  readonly position: string;
  /** The instruction's text, such as `RUN apt-get update`. */
  readonly instruction: string;
}

/** The parsed meaning of one line in a build log. */
export type BuildEvent = { readonly started: BuildStep } | { readonly output: string };

export interface BuildFailure {
  /** The step that failed. Undefined if the failure is not in any step, such as a syntax error in the Dockerfile. */
  readonly step: BuildStep | undefined;
  /** The exit code of the step's command. */
  readonly exitCode: number | undefined;
  /**
   * The last lines of the step's output, followed by the builder's error message unless it only repeats the
   * exit code.
   */
  readonly output: readonly string[];
}

interface Section {
  readonly step: BuildStep | undefined;
  readonly lines: string[];
}

const keptLines = 20;
const legacyNoise =
  /^ ---> |^Removing intermediate container |^Successfully (?:built|tagged) |^Sending build|^--> |^(?:\[\d+\/\d+\] )?COMMIT /;
const clientNoise =
  /^DEPRECATED: The legacy|^\s+(?:Install the buildx|BuildKit is currently|environment-variable|https:\/\/docs)|^View build details|^-+$/;
const commandFailed = /(?:returned a non-zero code:|exit code:|exit status) (\d+)$/;

/** Parses the output of `docker build`, from the legacy builder, Podman or BuildKit's plain progress mode. */
export class BuildLog {
  /** The build steps, keyed by BuildKit's vertex number, because BuildKit interleaves the output of parallel stages. */
  readonly #vertices = new Map<string, Section>();
  #legacyStep: Section | undefined;
  #failedVertex: { readonly section: Section; readonly error: string } | undefined;
  /** The lines that the docker client prints outside any step. */
  readonly #client: string[] = [];

  /** Whether any build step has started, which proves that the engine was reachable. */
  get started(): boolean {
    return this.#legacyStep !== undefined || [...this.#vertices.values()].some(({ step }) => step);
  }

  add(text: string, stream: "stdout" | "stderr"): BuildEvent | undefined {
    const line = stripVTControlCharacters(text)
      .replace(/\p{Cc}/gu, " ")
      .trimEnd();
    if (line === "") return undefined;
    // The legacy builder prints all steps on standard output; BuildKit prints nothing there.
    if (stream === "stdout") return this.#legacy(line);
    const [, vertex, rest = ""] = /^#(\d+)(?: (.*))?$/.exec(line) ?? [];
    if (vertex !== undefined) return this.#buildKit(vertex, rest);
    if (!clientNoise.test(line)) keep(this.#client, line);
    return undefined;
  }

  failure(): BuildFailure {
    const section = this.#failedVertex?.section ?? this.#legacyStep;
    if (section === undefined) return { step: undefined, exitCode: undefined, output: this.#client };
    const error = this.#failedVertex === undefined ? this.#client : [this.#failedVertex.error];
    const code = commandFailed.exec(error.at(-1) ?? "")?.[1];
    return code === undefined
      ? { step: section.step, exitCode: undefined, output: [...section.lines, ...error] }
      : { step: section.step, exitCode: Number(code), output: section.lines };
  }

  #legacy(line: string): BuildEvent | undefined {
    const [, position, instruction = ""] =
      /^(?:\[\d+\/\d+\] )?(?:Step|STEP) (\d+\/\d+) ?: (.*)$/.exec(line) ?? [];
    if (position !== undefined) {
      const step = { position, instruction: collapseWhitespace(instruction) };
      this.#legacyStep = { step, lines: [] };
      return { started: step };
    }
    if (this.#legacyStep === undefined || legacyNoise.test(line)) return undefined;
    keep(this.#legacyStep.lines, line);
    return { output: line };
  }

  #buildKit(vertex: string, text: string): BuildEvent | undefined {
    const section = this.#vertices.get(vertex);
    if (section === undefined) {
      const [, position, instruction = ""] = /^\[(?:[^\]]* )?(\d+\/\d+)\] (.*)$/.exec(text) ?? [];
      const step =
        position === undefined ? undefined : { position, instruction: collapseWhitespace(instruction) };
      this.#vertices.set(vertex, { step, lines: [] });
      return step === undefined ? undefined : { started: step };
    }
    const error = /^ERROR: (.*)$/.exec(text)?.[1];
    if (error !== undefined) this.#failedVertex ??= { section, error };
    // A step's own output is prefixed with the seconds since it started.
    const output = /^\d+\.\d+ (.*)$/.exec(text)?.[1];
    if (output === undefined) return undefined;
    keep(section.lines, output);
    return { output };
  }
}

function keep(lines: string[], line: string): void {
  lines.push(line);
  if (lines.length > keptLines) lines.shift();
}

function collapseWhitespace(text: string): string {
  return text.replace(/\s+/g, " ");
}
