import { mock } from "node:test";
import { runCommandLine } from "../../../automation/cli/command-line";

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs mesos-matrix with pipes for its output. Unlike `machine.run`, it stays in this process, so `replace` applies. */
export async function command(...args: readonly string[]): Promise<CommandResult> {
  const output = { stdout: "", stderr: "" };
  using undo = new DisposableStack();
  for (const name of ["stdout", "stderr"] as const) {
    const stream = process[name];
    const { isTTY } = stream;
    const write = mock.method(stream, "write", (text: string) => ((output[name] += text), true));
    stream.isTTY = false;
    undo.defer(() => {
      write.mock.restore();
      stream.isTTY = isTTY;
    });
  }
  const code = await runCommandLine(args);
  return { code, ...output };
}
