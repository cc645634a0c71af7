import * as os from "node:os";
import { machineCapacity, measureIdleProcessors } from "../../../core/checks/capacity";
import type { Load } from "./next-step";
import { steadyClock } from "../results/timeline";
import type { LookAhead } from "../run-options";

/** How long each measurement takes, in milliseconds. */
const period = 1000;

/**
 * Measures this machine's load again and again, until it is disposed of.
 * @param engineProcessors how many the engine has, if that is known
 */
export function watchLoad(
  lookAhead: LookAhead,
  engineProcessors: number | undefined,
  onLoad: (load: Load) => void,
): Disposable {
  const here = os.availableParallelism();
  const processors = Math.min(here, engineProcessors ?? here);
  let since = steadyClock();
  let idleHere = measureIdleProcessors();
  const timer = setInterval(() => {
    // We cannot see which processors a virtual machine uses, so assume that all the work is on the engine's.
    const idle = lookAhead === "always" ? Infinity : processors - (here - idleHere());
    const load = { since, processors, idle, freeMemory: machineCapacity("auto").memory };
    since = steadyClock();
    idleHere = measureIdleProcessors();
    onLoad(load);
  }, period);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
