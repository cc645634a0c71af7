import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Server, type ServerResponse } from "node:http";
import { mock } from "node:test";
import { EngineWatch } from "../../../automation/runs/machines/engine-watch";
import { useScratch } from "../../helpers/scratch";

describe("the watch on an engine", () => {
  const scratch = useScratch();
  let server: Server;
  let watch: EngineWatch;
  let interruption: AbortController;
  let silences: number[];
  /** The pings that the engine has yet to answer. Undefined while it answers at once. */
  let held: ServerResponse[] | undefined;

  beforeEach(async () => {
    held = undefined;
    silences = [];
    interruption = new AbortController();
    server = createServer((_, response) => {
      if (held === undefined) response.end("OK");
      else held.push(response);
    });
    await once(server.listen(scratch.at("socket")), "listening");
    mock.timers.enable({ apis: ["setInterval"] });
    watch = new EngineWatch(scratch.at("socket"), interruption.signal, (seconds) => {
      silences.push(seconds);
      watch[Symbol.dispose]();
    });
  });
  afterEach(() => {
    watch[Symbol.dispose]();
    mock.timers.reset();
    server.close().closeAllConnections();
  });

  const silentFor = (pings: number): void => {
    held = [];
    for (let n = 0; n < pings; n++) mock.timers.tick(1000);
  };
  const answerAgain = (): Promise<void> => {
    held = undefined;
    return watch.settled();
  };

  it("counts a silence of more than two pings as one outage", async () => {
    const outages = [];
    for (const pings of [2, 2, 3, 30, 0]) {
      silentFor(pings);
      await answerAgain();
      outages.push(watch.outages);
    }
    assert.deepEqual([outages, silences], [[0, 0, 1, 2, 2], []]);
  });

  it("counts a refused ping as an outage, and waits for the engine's return", async () => {
    held = [];
    const settled = watch.settled();
    await once(server, "request");
    held = undefined;
    server.closeAllConnections();
    await settled;
    assert.equal(watch.outages, 1);
  });

  for (const [when, seconds] of [
    ["", 30],
    [" after Ctrl-C", 10],
  ] as const)
    it(`gives up after ${seconds} s${when}, which ends every wait`, async () => {
      if (when !== "") interruption.abort();
      silentFor(seconds);
      const settled = watch.settled();
      assert.deepEqual(silences, []);
      mock.timers.tick(1000);
      await settled;
      assert.deepEqual(silences, [seconds]);
    });
});
