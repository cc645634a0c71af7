import { execFile, execFileSync } from "node:child_process";

/** Runs a program and returns its stdout. Throws with its output if it fails. */
export function run(...argv: readonly string[]): string {
  const [program = "", ...args] = argv;
  return execFileSync(program, args, {
    encoding: "utf8",
    timeout: 60_000,
    stdio: ["ignore", "pipe", "pipe"],
  });
}

/** Runs a program and ignores failure. Use it to remove things that may not exist. */
export function tolerant(...argv: readonly string[]): void {
  try {
    run(...argv);
  } catch {
    // Ignore the failure, which means that there was nothing to remove.
  }
}

export interface Finished {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program asynchronously for at most `seconds`. A non-zero exit code is returned, not thrown. */
export function finish(argv: readonly string[], { input = "", seconds = 120 } = {}): Promise<Finished> {
  const [program = "", ...args] = argv;
  return new Promise((resolve, reject) => {
    const settings = { timeout: seconds * 1000, maxBuffer: 64 * 1024 * 1024, killSignal: "SIGKILL" as const };
    const child = execFile(program, args, settings, (error, stdout, stderr) => {
      const code = error === null ? 0 : error.code;
      if (typeof code === "number") resolve({ code, stdout, stderr });
      else reject(new Error(`${argv.join(" ")} did not exit normally`, { cause: error }));
    });
    // Ignore write errors: the program may exit before reading its input, and its exit code explains why.
    child.stdin?.on("error", () => undefined).end(input);
  });
}
