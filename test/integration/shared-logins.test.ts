import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { docker } from "../../core/engine/docker";
import { withLinks } from "../../core/connection/host-links";
import { withSharedLogins } from "../../core/ssh/link";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";

needsLab.describe("the logins of one operation", () => {
  let lab: Lab;
  before(async () => {
    lab = await Lab.start([{}]);
  });
  after(() => lab[Symbol.asyncDispose]());

  /** Uses the host's engine, and returns the socket that led to it. */
  const step = (): Promise<string> => {
    const { address, hostKey } = lab.host(1);
    const login = { address, port: 22, user: "root", identity: lab.identity, hostKey, knownHosts: undefined };
    return withLinks([{ key: "h1", login }], async ([link]) => {
      await docker(["version"], { engine: link!.engine });
      return link!.engineSocket;
    });
  };

  it("are one connection, which ends with the operation", async () => {
    const [first, second] = await withSharedLogins(async () => [await step(), await step()] as const);
    assert.equal(second, first);
    assert.ok(!existsSync(first));
  });

  it("are renewed after the host has rebooted @long", async () => {
    await withSharedLogins(async () => {
      const first = await step();
      await lab.host(1).powerOff();
      await lab.host(1).powerOn();
      assert.notEqual(await step(), first);
    });
  });
});
