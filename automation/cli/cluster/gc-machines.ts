import { defaultCluster } from "../../../core/config/files/load";
import { optionError } from "../../../core/validation/problem";
import { parseOnOption } from "../../../core/config/targets/run-on";
import { onMachine } from "../../../core/system/machine-selection";
import { HostError } from "../../../core/ssh/link";
import { connectMachine, listMachines } from "../../../core/hosts/machines/connect";
import { info } from "../messages";

/**
 * Runs `collect` on the engine of each machine that `gc --on` names, one after another.
 * @returns the machines that could not be used, each with the reason
 */
export async function onEachMachine(
  on: string,
  signal: AbortSignal,
  collect: () => Promise<void>,
): Promise<{ readonly name: string; readonly why: string }[]> {
  const target = parseOnOption(on);
  if (target?.kind !== "ssh") {
    const remedy = target?.kind === "gcp" ? "pass --project instead" : "leave it out for this machine";
    throw optionError("--on", "gc takes only ssh hosts", remedy);
  }
  const unusable: { name: string; why: string }[] = [];
  for (const machine of await listMachines(target)) {
    try {
      await using connection = await connectMachine(machine, defaultCluster({}), {
        prepare: false,
        onProgress: info,
        signal,
      });
      await onMachine(connection.machine, collect);
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      unusable.push({ name: machine.name, why: error.message });
    }
  }
  return unusable;
}
