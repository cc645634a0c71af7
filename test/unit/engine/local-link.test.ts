import assert from "node:assert/strict";
import type { ContainerState } from "../../../engine/container-state";
import type { Destination } from "../../../engine/host-link";
import { LocalLink } from "../../../engine/local-link";
import { PreconditionError } from "../../../engine/precondition";
import { RelayTimeout } from "../../../engine/relay/relay";

describe("the link to the local engine", () => {
  const master = { address: "10.0.0.21", port: 5050 } as Destination;
  const network = { cluster: "c", name: "c-net", gateway: "10.0.0.1" };
  const container = { network, published: { 5050: 32_768 } } as unknown as ContainerState;
  const failingOnce = (error: Error): LocalLink => {
    let tries = 0;
    return new LocalLink(() => (tries++ === 0 ? Promise.reject(error) : Promise.resolve(undefined)));
  };

  it("starts the relay again after a timeout", async () => {
    const link = failingOnce(new RelayTimeout("too slow"));
    await assert.rejects(link.route(master, container), /too slow/);
    assert.deepEqual(await link.route(master, container), { port: 32_768 });
  });

  it("does not repeat a start that the engine refused", async () => {
    const link = failingOnce(new PreconditionError("refused"));
    await assert.rejects(link.route(master, container), /refused/);
    await assert.rejects(link.route(master, container), /refused/);
  });
});
