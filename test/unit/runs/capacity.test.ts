import assert from "node:assert/strict";
import os from "node:os";
import { mock } from "node:test";
import { type Capacity, localCapacity } from "../../../core/checks/capacity";
import { useFakeMachine } from "../fake/machine";
import { peak, simulate, type Script } from "./simulated-run";

const megabyte = 2 ** 20;

/** Returns how many of ten cells run at once. */
async function atOnce(capacity: Capacity, containers: number): Promise<number> {
  const cell = { memory: (700 + containers) * megabyte, engineMemory: containers * megabyte };
  const { spans } = await simulate(Array<Script>(10).fill(cell), { room: capacity });
  // Count only the second half, which starts after earlier cells have returned their memory.
  return peak(
    capacity.slots === peak(spans, "test") ? spans : spans.filter((span) => span.cell >= 5),
    "test",
  );
}

describe("a run on ten processors, with an engine in a virtual machine,", () => {
  const machine = useFakeMachine();
  for (const [what, concurrency, NCPU, memory, cells, containers = 500] of [
    ["is limited by the engine's processors", "auto", 2, 8000, 2],
    ["is limited by the engine's memory, which only the containers use", "auto", 10, 1950, 3],
    ["keeps a chosen concurrency", 4, 2, 8000, 4],
    ["keeps a chosen concurrency only as far as the memory allows", 4, 2, 1950, 3],
    ["runs a cell that exceeds the engine's memory alone", "auto", 2, 1950, 1, 3000],
    ["uses all ten if the engine is larger", "auto", 64, 256_000, 10],
    ["uses all ten if the engine does not report its size", "auto", 0, 0, 10],
  ] as const)
    it(what, async () => {
      mock.method(os, "availableParallelism", () => 10);
      mock.method(process, "availableMemory", () => 24_000 * megabyte);
      machine.dockerInfo = NCPU === 0 ? {} : { NCPU, MemTotal: memory * megabyte };
      assert.equal(await atOnce(await localCapacity(concurrency), containers), cells);
    });
});
