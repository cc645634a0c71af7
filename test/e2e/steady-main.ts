// A test command whose framework runs one task, and neither replaces nor kills it. It prints the task's updates once
// the drill or the upgrade is over. With --latecomer, a second framework then subscribes.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { until } from "../integration/until";
import { SteadyFramework } from "./steady-framework";

async function main(): Promise<void> {
  const { MESOS_MATRIX_MASTERS = "", MESOS_MATRIX_OUT = "" } = process.env;
  await using framework = new SteadyFramework(MESOS_MATRIX_MASTERS.split(","), 1, 1);
  await until(
    "the drill or the upgrade is over",
    () => ["drilled", "upgraded"].some((sign) => existsSync(path.join(MESOS_MATRIX_OUT, sign))) || undefined,
    300,
  );
  process.stdout.write(`${framework.updateLines.join("\n")}\n`);
  if (!process.argv.includes("--latecomer")) return;
  await using latecomer = new SteadyFramework(framework.masters, 0, 0);
  await until("the second framework has subscribed", () => latecomer.subscribedTo, 60);
}

void main();
