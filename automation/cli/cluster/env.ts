import { shellQuoted } from "../../../plan/hosts/shell";
import { shellVariables } from "../../clusters/access/access";
import { manualTest } from "./running";
import { visiblePlan } from "../../clusters/inventory/deployed";

/** `mesos-matrix env NAME`: prints lines for a shell to eval, or JSON. */
export async function envCommand(name: string, options: { json?: boolean }): Promise<number> {
  const plan = await visiblePlan(name);
  const env = await shellVariables(plan, manualTest(plan));
  if (options.json === true) process.stdout.write(`${JSON.stringify(env, null, 2)}\n`);
  else {
    for (const [key, value] of Object.entries(env))
      process.stdout.write(`export ${key}=${shellQuoted(value)}\n`);
  }
  return 0;
}
