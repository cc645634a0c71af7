import assert from "node:assert/strict";
import { once } from "node:events";
import { mock } from "node:test";
import type { ContainerState } from "../../../core/engine/container-state";
import type { ContainerAddress } from "../../../core/connection/host-link";
import { LocalLink } from "../../../core/connection/local-link";
import { PreconditionError } from "../../../core/base/errors";

describe("the link to the local engine", function () {
  this.timeout(10_000);
  const master = { address: "10.0.0.21", port: 5050 } as ContainerAddress;
  const network = { cluster: "c", name: "c-net", gateway: "10.0.0.1" };
  const container = { network, published: { 5050: 32_768 } } as unknown as ContainerState;
  afterEach(() => mock.timers.reset());

  it("reports a slow start of the relay after a minute, and lets the next caller wait for the same start", async () => {
    mock.timers.enable({ apis: ["setTimeout"] });
    const starts: (() => void)[] = [];
    const link = new LocalLink(() => new Promise((resolve) => starts.push(() => resolve(undefined))));
    const first = link.route(master, container);
    mock.timers.tick(60_000);
    await assert.rejects(first, /the relay into c did not start: timed out after 60 s/);
    const second = link.route(master, container);
    assert.equal(starts.length, 1);
    starts[0]?.();
    assert.deepEqual(await second, { port: 32_768 });
  });

  it("gives up a start of the relay when it is closed", async () => {
    const link = new LocalLink(async (_address, _network, patience) => {
      await once(patience, "abort");
      throw new Error("given up");
    });
    await Promise.all([assert.rejects(link.route(master, container), /given up/), link.close()]);
  });

  it("does not repeat a start that the engine refused", async () => {
    let tries = 0;
    const link = new LocalLink(() =>
      tries++ === 0 ? Promise.reject(new PreconditionError("refused")) : Promise.resolve(undefined),
    );
    await assert.rejects(link.route(master, container), /refused/);
    await assert.rejects(link.route(master, container), /refused/);
  });
});
