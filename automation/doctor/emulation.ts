import type { WorkOptions } from "../../core/engine/docker-stream";
import { failureMessage } from "../../core/engine/failure";
import { baseImage } from "../../core/images/debian-base";
import { installEmulator, NoEmulationError, requireRunnable } from "../../core/images/emulation";
import { enginePlatform, x86 } from "../../core/images/platform";
import { good, warning, type DoctorFinding } from "./finding";

/** Runs an x86-64 program on the engine. Returns undefined if the engine needs no emulation for that. */
export async function tryEmulation({ say, signal }: WorkOptions): Promise<DoctorFinding | undefined> {
  if ((await enginePlatform()) === x86) return undefined;
  try {
    const id = await baseImage({ say, signal, registry: undefined }, x86);
    await requireRunnable({ id, platform: x86 }, "doctor", signal);
    return good("emulation", "ran an x86-64 program under emulation");
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof NoEmulationError))
      return warning("emulation", "x86-64 emulation could not be tried", failureMessage(error), "");
    const why = "Apache's releases and Marathon need that; Clusterd and the simulator do not";
    return warning("emulation", "the engine cannot run x86-64 programs", why, installEmulator(x86));
  }
}
