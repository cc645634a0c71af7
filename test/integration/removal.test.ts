import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { localBase } from "../../core/images/debian-base";
import { removeLeftovers } from "../../core/inventory/engine-labels";
import { docker } from "../../core/engine/docker";
import { defaultSocket } from "../../core/engine/docker-address";
import { LABEL } from "../../core/model/labels";
import { labelled, Scratch, uniqueName } from "../helpers/harness";

/**
 * Docker occasionally miscounts the containers on a network, but the bug is too rare to reproduce. These
 * tests check that removal avoids triggering the bug. They also simulate the bug to check the error message.
 */
describe("container and network removal", () => {
  const name = uniqueName("removal");
  const label = `${LABEL.cluster}=${name}`;
  const guest = `${name}-guest`;
  const run = (...args: readonly string[]): Promise<string> =>
    docker(["run", "--detach", "--network", name, ...args, localBase, "sleep", "600"]);

  /**
   * Removes the test's containers and network through a proxy that fakes the engine version and can refuse to
   * remove networks.
   */
  async function removeAs(version: string, lostCount = false): Promise<{ left: string[]; atOnce: number }> {
    let removing = 0;
    let atOnce = 0;
    using scratch = new Scratch();
    await using proxy = createServer((incoming, answer) => {
      const { method, url = "", headers } = incoming;
      const reply = (status: number, body: object): void => {
        answer.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
      };
      const removes = (kind: string): boolean => method === "DELETE" && url.includes(`/${kind}/`);
      if (url.endsWith("/version")) {
        reply(200, { Version: version });
        return;
      }
      if (lostCount && removes("networks")) {
        reply(403, { message: `network ${name} id 0123 has active endpoints` });
        return;
      }
      if (removes("containers")) atOnce = Math.max(atOnce, ++removing);
      const call = request({ socketPath: defaultSocket, method, path: url, headers }, (upstream) => {
        if (removes("containers")) removing--;
        upstream.pipe(answer.writeHead(upstream.statusCode ?? 500, upstream.headers));
      });
      incoming.pipe(call.on("error", () => answer.destroy()));
    });
    const socket = scratch.at("docker.sock");
    await once(proxy.listen(socket), "listening");
    const left = await removeLeftovers(name, `unix://${socket}`);
    return { left, atOnce };
  }

  beforeEach(() => docker(["network", "create", "--label", label, name]));
  afterEach(async () => {
    await docker(["rm", "--force", guest], { ignoreError: /no such container/i });
    assert.deepEqual(await removeLeftovers(name), []);
  });

  it("removes containers one at a time on Docker versions that miscount network endpoints", async () => {
    await Promise.all([1, 2, 3].map(() => run("--label", label)));
    assert.deepEqual(await removeAs("28.0.4"), { left: [], atOnce: 1 });
    assert.deepEqual(await labelled(label), []);
  });

  it("suggests restarting Docker if it refuses to remove an empty network", async () => {
    const { left } = await removeAs("20.10.24", true);
    assert.match(left.join("\n"), /^network \S+ \(it is empty, .*restart Docker/);
  });

  it("does not suggest restarting Docker if a container is still attached to the network", async () => {
    await run("--name", guest);
    const problems = (await removeLeftovers(name)).join("\n");
    assert.match(problems, /has active endpoints/);
    assert.doesNotMatch(problems, /restart Docker/);
  });
});
