import { shellQuoted } from "../../../core/base/shell";
import { shellAccess } from "../../clusters/access/access";
import { visiblePlan } from "../../../core/inventory/deployed";
import { manualTest } from "../../operations/manual-test";
import { info, warn } from "../messages";
import { connectLines } from "./ready-text";

/** `mesos-matrix env NAME`: prints lines for a shell to eval, or JSON. */
export async function envCommand(name: string, options: { json?: boolean }): Promise<number> {
  const plan = await visiblePlan(name);
  const { env, endpoints } = await shellAccess(plan, manualTest(plan, { onProgress: info, warn }));
  if (options.json === true) process.stdout.write(`${JSON.stringify(env, null, 2)}\n`);
  else {
    for (const [key, value] of Object.entries(env))
      process.stdout.write(`export ${key}=${shellQuoted(value)}\n`);
  }
  if (endpoints.connectCommand !== undefined) warn(connectLines(endpoints).join("\n"));
  return 0;
}
