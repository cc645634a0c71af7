import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { localBase } from "../../core/images/debian-base";
import { docker, NoEngineError } from "../../core/engine/docker";
import { clientSocket } from "../../core/engine/docker-address";
import {
  engineVersion,
  inspectContainers,
  inspectImages,
  inspectNetworks,
  listContainers,
  listNetworks,
  listVolumes,
  liveStates,
} from "../../core/engine/docker-queries";
import { LABEL } from "../../core/model/labels";
import { Scratch, uniqueName } from "../helpers/harness";
import { withEnv } from "../helpers/with-env";

describe("Docker engine queries", () => {
  const name = uniqueName("queried");
  const label = [`${LABEL.cluster}=${name}`];
  // Put separator characters in the `note` label, so that the tests fail if the code parses the docker
  // client's table output.
  const labels = { [LABEL.cluster]: name, note: "a, b=c\td\ne" };
  const labelArgs = Object.entries(labels).flatMap(([key, value]) => ["--label", `${key}=${value}`]);
  const scratch = new Scratch();
  const engine = `unix://${scratch.at("docker.sock")}`;
  let socketPath: string | undefined;
  let refuseOurs = false;
  const served = new Set<"socket" | "client">();
  /** A proxy that forwards requests to the real engine and records which client sent them. */
  const proxy = createServer((incoming, answer) => {
    const { method, url, headers } = incoming;
    const fromMesosMatrix = headers["user-agent"] === "mesos-matrix";
    if (fromMesosMatrix && refuseOurs) return void answer.writeHead(500).end();
    served.add(fromMesosMatrix ? "socket" : "client");
    const call = request({ socketPath, method, path: url, headers }, (upstream) => {
      upstream.pipe(answer.writeHead(upstream.statusCode ?? 500, upstream.headers));
    });
    incoming.pipe(call.on("error", () => answer.destroy()));
  });

  before(async () => {
    socketPath = await clientSocket();
    await once(proxy.listen(engine.slice("unix://".length)), "listening");
    await docker(["network", "create", ...labelArgs, name]);
    await docker(["volume", "create", ...labelArgs, name]);
    const container = ["--network", name, ...labelArgs, localBase, "sleep", "600"];
    await docker(["create", "--name", `${name}-a`, "--volume", `${name}:/data`, ...container]);
    await docker(["run", "--detach", "--name", `${name}-b`, ...container]);
  });
  beforeEach(() => served.clear());
  after(async () => {
    proxy.close().closeAllConnections();
    scratch[Symbol.dispose]();
    await docker(["rm", "--force", `${name}-a`, `${name}-b`]);
    await Promise.all([docker(["network", "rm", name]), docker(["volume", "rm", name])]);
  });

  for (const way of ["socket", "client"] as const) {
    describe(`a query through the Docker ${way}`, () => {
      before(() => (refuseOurs = way === "client"));
      afterEach(() => assert.deepEqual([...served], [way]));

      it("lists containers by label, name, state and volume", async () => {
        const [b, a] = await inspectContainers([`${name}-b`, `${name}-a`]);
        const expected = [b!, a!].map(({ Id, Name, Image, Created, State }) => ({
          ...{ id: Id, name: Name.slice(1), imageId: Image, state: State.Status },
          ...{ created: Created.replace(/\.\d+Z$/, ".000Z"), labels, networks: [name] },
        }));
        assert.deepEqual(await listContainers({ label }, { engine }), expected);
        assert.deepEqual(await listContainers({ label, status: liveStates }, { engine }), [expected[0]]);
        assert.deepEqual(await listContainers({ name: [`^/?${name}-a`] }, { engine }), [expected[1]]);
        assert.deepEqual(await listContainers({ volume: [name] }, { engine }), [expected[1]]);
        assert.deepEqual(await listContainers({ label: [...label, "other"] }, { engine }), []);
      });

      it("lists volumes and networks, including their subnets", async () => {
        const networks = await listNetworks({ label }, { engine });
        const volumes = await listVolumes({ label }, { engine });
        assert.deepEqual(
          [...networks, ...volumes].map(({ Name, Labels }) => [Name, Labels]),
          [0, 1].map(() => [name, labels]),
        );
        assert.match(networks[0]?.IPAM.Config?.[0]?.Subnet ?? "", /^[\d.]+\/\d+$/);
        assert.deepEqual(await listVolumes({ label: [...label, "other"] }, { engine }), []);
      });

      it("inspects existing objects and omits missing ones", async () => {
        const containers = await inspectContainers([`${name}-c`, `${name}-a`], { engine });
        const networks = await inspectNetworks([`${name}-c`, name], { engine });
        assert.deepEqual(
          [...containers, ...networks].map(({ Name }) => Name),
          [`/${name}-a`, name],
        );
        const images = await inspectImages([`mesos-matrix/${name}:1`, localBase], { engine });
        assert.deepEqual(
          images.map(({ Id }) => Id),
          [containers[0]?.Image],
        );
      });

      it("returns the engine version", async () => {
        const { Version, Os, Arch } = await engineVersion({ engine });
        const format = "{{.Server.Version}} {{.Server.Os}} {{.Server.Arch}}";
        assert.equal(`${Version} ${Os} ${Arch}\n`, await docker(["version", "--format", format]));
      });
    });
  }

  it("uses the socket of the current Docker context", async () => {
    refuseOurs = false;
    await docker(["context", "create", "own", "--docker", `host=${engine}`], { config: scratch.path });
    using _env = withEnv({ DOCKER_HOST: undefined, DOCKER_CONFIG: scratch.path, DOCKER_CONTEXT: "own" });
    assert.equal((await listContainers({ label })).length, 2);
    assert.deepEqual([...served], ["socket"]);
  });

  it("throws NoEngineError for an unreachable engine", async () => {
    await assert.rejects(listContainers({}, { engine: `${engine}.gone` }), NoEngineError);
  });
});
