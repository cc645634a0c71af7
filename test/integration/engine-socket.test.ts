import assert from "node:assert/strict";
import { simulatorImage } from "../../core/images/sources/simulator";
import { quietOptions, succeeds } from "../helpers/harness";
import { OwnEngine } from "../lab/own-engine";
import { needsRoot } from "../helpers/needs";

/** The socket path deliberately contains a comma, because --mount treats commas as field separators. */
const socket = "/run/user/1000/engine,1.sock";
const tcp = { DOCKER_HOST: "tcp://127.0.0.1:2375" };

/**
 * A script that starts a fake second engine at the default socket path, and then prints the selected socket
 * or the error.
 */
const find = `
const other = require("node:http").createServer((_, answer) => answer.writeHead(404).end());
other.listen("/var/run/docker.sock", () =>
  require("./dist/core/checks/engine-socket").findEngineSocket(process.argv[1])
    .then(console.log, (error) => console.log(error.name + ": " + error.message))
    .finally(() => other.close()));`;

needsRoot("start a Docker engine").describe("Docker socket selection for agents", function () {
  this.timeout(600_000);
  let engine: OwnEngine;
  let imageWithNode: string;

  before(async () => {
    engine = await OwnEngine.start({ socket, flags: ["--host", tcp.DOCKER_HOST, "--tls=false"] });
    imageWithNode = (await simulatorImage("1.11.0", quietOptions)).reference;
  });
  after(() => engine[Symbol.asyncDispose]());

  const found = async (env = {}): Promise<string> => {
    const stdout = await succeeds(engine.run([process.execPath, "-e", find, imageWithNode], { env }));
    return stdout.trim();
  };

  it("uses the Docker client's socket even if another engine listens at the default path", async () => {
    assert.equal(await found(), socket);
  });

  it("uses the daemon's own socket if the client connects over TCP", async () => {
    assert.equal(await found(tcp), socket);
  });

  it("fails and suggests a fix if the engine listens only on TCP", async () => {
    await engine.run(["rm", socket]);
    assert.match(
      await found(tcp),
      /^PreconditionError: Docker tasks need the engine's Unix socket.*\nstart the engine with --host/,
    );
  });
});
