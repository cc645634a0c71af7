import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import * as os from "node:os";
import * as path from "node:path";
import { providerOptions } from "../../../core/hosts/provider-connections";
import { runProgram, startProgram } from "../../../core/system/program";
import { needsProgram } from "../../helpers/needs";
import { host } from "../removal/fixtures";

needsProgram("ssh").describe("the bridge between the Docker provider's ssh and a socket", () => {
  let folder: string;
  let echo: Server;
  let args: string[];

  beforeEach(async () => {
    folder = mkdtempSync(path.join(os.tmpdir(), "mm-"));
    const socket = path.join(folder, "echo");
    const program = path.join(folder, "bridge.js");
    echo = createServer({ allowHalfOpen: true }, (peer) => {
      peer.on("error", () => undefined).unref();
      let stays = false;
      peer.on("data", (data) => {
        stays = String(data) === "stay";
        peer.write(data);
      });
      peer.on("end", () => stays || peer.end());
    }).listen(socket);
    await once(echo, "listening");
    const bridge = JSON.stringify(path.join(__dirname, "../../../core/ssh/bridge.js"));
    const dial = `async () => require("net").connect({ path: ${JSON.stringify(socket)}, allowHalfOpen: true })`;
    writeFileSync(program, `require(${bridge}).serveSessions(${dial});`);
    args = [
      // ssh takes the first value of an option.
      ...[`-oProxyCommand="${process.execPath}" "${program}"`, `-oControlPath=${path.join(folder, "c")}`],
      ...[...providerOptions("c", host(1, { address: "lab.invalid" })), "host", "command"],
    ];
    assert.equal((await startProgram("ssh", args, { stdio: "ignore" }).ended).code, 0);
  });
  afterEach(async () => {
    await runProgram("ssh", ["-Oexit", ...args], { timeout: 30 });
    echo.close();
    rmSync(folder, { recursive: true });
  });

  it("carries several sessions at once, each larger than ssh's window", async () => {
    const inputs = [1, 2].map(() => randomBytes(1_200_000).toString("hex"));
    const results = await Promise.all(inputs.map((input) => runProgram("ssh", args, { timeout: 50, input })));
    assert.deepEqual(
      results.map(({ code, stdout }, i) => [code, stdout === inputs[i]]),
      inputs.map(() => [0, true]),
    );
  });

  it("releases the pipes of a client that is killed, as the provider does with an idle one", async () => {
    const { child, ended } = startProgram("ssh", args, { stdio: "pipe", timeout: 30 });
    // Keep the socket open, so that the client is the first to close.
    child.stdin?.write("stay");
    await once(child.stdout!, "data");
    child.kill();
    assert.equal((await ended).timedOut, false);
    assert.equal((await runProgram("ssh", args, { timeout: 20, input: "again" })).stdout, "again");
  });

  it("reports a socket that cannot be opened", async () => {
    rmSync(path.join(folder, "echo"));
    const { code, stderr } = await runProgram("ssh", args, { timeout: 30 });
    assert.equal(code, 255);
    assert.match(stderr, /ENOENT/);
  });
});
