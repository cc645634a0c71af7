import * as path from "node:path";
import { CommandInterruption } from "../../automation/cli/interruption";
import { runMatrixSpec } from "../../automation/runs/run";
import { loadMatrixFile } from "../../core/config/files/load";
import { plainView } from "../../automation/terminal/plain";

/**
 * Runs the equivalent of `mesos-matrix run FILE --out OUT` on emulated hosts instead of Google Cloud
 * machines.
 * Usage: run-matrix.js FILE OUT
 */
async function main(file: string, out: string): Promise<number> {
  const interruption = new CommandInterruption();
  const view = plainView((text) => process.stderr.write(text));
  const { signal, giveUp } = interruption;
  const report = await runMatrixSpec(loadMatrixFile(file), {
    ...{ out, signal, giveUp, concurrency: 3 },
    hostsProgram: path.join(__dirname, "hosts-program.js"),
    onEvent: (event) => view.show(event),
  });
  interruption.close();
  for (const warning of report.warnings) process.stderr.write(`${warning}\n`);
  return report.exitCode;
}

void main(process.argv[2] ?? "", process.argv[3] ?? "").then((code) => {
  process.exitCode = code;
});
