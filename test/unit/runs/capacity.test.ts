import assert from "node:assert/strict";
import { type Capacity, withinEngine } from "../../../core/checks/capacity";
import { peak, simulate, type Script } from "./simulated-run";

const megabyte = 2 ** 20;
const mac = { slots: 10, memory: 24_000 * megabyte };

/** Returns how many of ten cells run at once. */
async function atOnce(capacity: Capacity, containers = 500): Promise<number> {
  const cell = { memory: (700 + containers) * megabyte, engineMemory: containers * megabyte };
  const { spans } = await simulate(Array<Script>(10).fill(cell), { room: capacity });
  // Count only the second half, which starts after earlier cells have returned their memory.
  return peak(
    capacity.slots === peak(spans, "test") ? spans : spans.filter((span) => span.cell >= 5),
    "test",
  );
}

describe("the capacity of a run with an engine in a virtual machine", () => {
  it("is limited by the engine's processors", async () => {
    assert.equal(await atOnce(withinEngine(mac, "auto", { cpus: 2, memory: 8000 })), 2);
  });

  it("is limited by the engine's memory, which only the containers use", async () => {
    assert.equal(await atOnce(withinEngine(mac, "auto", { cpus: 10, memory: 1950 })), 3);
  });

  it("keeps a chosen concurrency as far as the memory allows", async () => {
    const chosen = { ...mac, slots: 4 };
    assert.equal(await atOnce(withinEngine(chosen, 4, { cpus: 2, memory: 8000 })), 4);
    assert.equal(await atOnce(withinEngine(chosen, 4, { cpus: 2, memory: 1950 })), 3);
  });

  it("runs a cell that exceeds the engine's memory alone", async () => {
    assert.equal(await atOnce(withinEngine(mac, "auto", { cpus: 2, memory: 1950 }), 3000), 1);
  });

  it("is this machine's if the engine is larger, or does not report its size", async () => {
    for (const engine of [{ cpus: 64, memory: 256_000 }, {}])
      assert.equal(await atOnce(withinEngine(mac, "auto", engine)), 10);
  });
});
