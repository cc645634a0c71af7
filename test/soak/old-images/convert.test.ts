// These tests call the conversion directly, with real skopeo and a real registry, so they work with any
// Docker version.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as net from "node:net";
import * as path from "node:path";
import * as tls from "node:tls";
import { findImage } from "../../../core/images/engine-images";
import { convert } from "../../../core/images/registry/schema-1/convert";
import { convertedRepository } from "../../../core/images/registry/schema-1/converted-name";
import type { EngineRoutes } from "../../../core/images/registry/schema-1/skopeo-settings";
import { repositoryOf } from "../../../core/images/registry/tags";
import { docker } from "../../../core/engine/docker";
import { listen } from "../../helpers/free-port";
import { quietOptions, Scratch, uniqueName } from "../../helpers/harness";
import { eventually } from "../../helpers/mesos";
import { LocalRegistry, robot, tinyImage } from "../../helpers/registry";
import { withEnv } from "../../helpers/with-env";
import { ownCertificate } from "../../unit/own-certificates";

const loopback: EngineRoutes = { RegistryConfig: { InsecureRegistryCIDRs: ["127.0.0.0/8"] } };

async function listening(server: net.Server): Promise<Disposable & { address: string }> {
  const port = await listen(server);
  return { address: `127.0.0.1:${port}`, [Symbol.dispose]: () => void server.close() };
}

/** Lists the local tags of a repository's images, both original and converted. */
async function namesOf(reference: string): Promise<string[]> {
  const repository = repositoryOf(reference);
  const filters = [repository, convertedRepository(repository)].map((name) => `--filter=reference=${name}`);
  const listed = await docker(["image", "ls", "--format={{.Repository}}:{{.Tag}}", ...filters]);
  return listed.split("\n").filter(Boolean);
}

describe("schema 1 image conversion", function () {
  this.timeout(900_000);
  let open: LocalRegistry;
  let closed: LocalRegistry;
  const createdImages: string[] = [];

  /** Pushes a new image, and returns its name without the registry. */
  async function published(registry: LocalRegistry): Promise<string> {
    const content = uniqueName("old");
    await tinyImage(content);
    const name = `mesos-matrix-test/${content}`;
    await registry.push(`${name}:1`, name);
    await registry.downgrade(`${name}:1`);
    await docker(["rmi", name]);
    return `${name}:1`;
  }

  async function outcome(reference: string, engine = loopback, options = quietOptions): Promise<string> {
    createdImages.push(reference);
    const failure = await convert(reference, engine, options);
    assert.equal((await namesOf(reference)).length, failure === undefined ? 2 : 0, failure?.engineMessage);
    if (failure !== undefined) process.stderr.write(`      ${failure.engineMessage}\n`);
    return failure?.why ?? "converted";
  }

  before(async () => {
    [open, closed] = await Promise.all([LocalRegistry.start(), LocalRegistry.start({ login: true })]);
  });
  afterEach(async () => {
    for (const reference of createdImages.splice(0)) {
      for (const name of await namesOf(reference)) await docker(["rmi", name]);
    }
  });
  after(() => Promise.all([open, closed].map((registry) => registry[Symbol.asyncDispose]())));

  it("loads the converted image under its original name with its files intact", async () => {
    const name = await published(open);
    const reference = `${open.address}/${name}`;
    assert.equal(await outcome(reference), "converted");
    const container = (await docker(["create", reference, "none"])).trim();
    const archive = await docker(["cp", `${container}:/content`, "-"]).finally(() =>
      docker(["rm", container]),
    );
    assert.ok(archive.includes(path.basename(name, ":1")));
  });

  const damages = {
    truncated: (file: string) => truncateSync(file, statSync(file).size - 20),
    wrong: (file: string) =>
      writeFileSync(file, execFileSync("tar", ["-cz", "-C", __dirname, path.basename(__filename)])),
  };
  for (const [kind, damage] of Object.entries(damages)) {
    it(`fails without loading the image if one of the layers is ${kind}`, async () => {
      const name = await published(open);
      const layer = await open.layerFile(name);
      const intact = readFileSync(layer);
      damage(layer);
      assert.equal(await outcome(`${open.address}/${name}`), "damaged");
      writeFileSync(layer, intact);
      assert.equal(await outcome(`${open.address}/${name}`), "converted");
    });
  }

  it("reports a rate limit from a fake registry", async () => {
    using limited = await listening(
      http.createServer((request, response) => {
        if (request.url === "/v2/") return void response.end("{}");
        response.writeHead(429, { "content-type": "application/json", "retry-after": "0" });
        response.end(JSON.stringify({ errors: [{ code: "TOOMANYREQUESTS", message: "slow down" }] }));
      }),
    );
    assert.equal(await outcome(`${limited.address}/my/mesos:1`), "limited");
  });

  it("logs in to a private registry without exposing the password in container metadata", async () => {
    const reference = `${closed.address}/${await published(closed)}`;
    const as = (password: string): typeof quietOptions => ({
      ...quietOptions,
      registry: { address: closed.address, login: { ...robot, password } },
    });
    assert.equal(await outcome(reference), "denied");
    assert.equal(await outcome(reference, loopback, as("wrong-one-9")), "denied");
    let inspected = "";
    const onProgress = (line: string): void => {
      const script = "docker inspect $(docker ps --quiet --filter name=schema-1-convert-)";
      if (line.startsWith("loading")) inspected = execFileSync("sh", ["-c", script], { encoding: "utf8" });
    };
    assert.equal(await outcome(reference, loopback, { ...as(robot.password), onProgress }), "converted");
    assert.ok(inspected.includes(reference));
    for (const secret of [robot.password, btoa(`${robot.username}:${robot.password}`)])
      assert.ok(!inspected.includes(secret));
  });

  it("uses the credentials that `docker login` saved in config.json", async () => {
    const reference = `${closed.address}/${await published(closed)}`;
    using config = closed.loginConfig();
    using _ = withEnv({ DOCKER_CONFIG: config?.path });
    assert.equal(await outcome(reference), "converted");
  });

  it("uses the credentials from a Docker credential helper", async () => {
    const reference = `${closed.address}/${await published(closed)}`;
    using scratch = new Scratch();
    const answer = JSON.stringify({ Username: robot.username, Secret: robot.password });
    const helper = `#!/bin/sh\n[ "$1 $(cat)" = "get ${closed.address}" ] && echo '${answer}'\n`;
    scratch.program("docker-credential-test", helper);
    scratch.file("config.json", JSON.stringify({ credsStore: "test" }));
    using _ = withEnv({ DOCKER_CONFIG: scratch.path, PATH: scratch.searchPath() });
    assert.equal(await outcome(reference), "converted");
  });

  it("uses the engine's proxy and Docker Hub mirror", async () => {
    const proxied = await published(open);
    const mirrored = await published(open);
    const hosts = new Set<string>();
    // This proxy forwards every request to the test registry, so nothing can reach Docker Hub.
    const server = http.createServer((request, response) => {
      const { host, pathname } = new URL(request.url ?? "");
      hosts.add(host);
      http.get(`http://${open.address}${pathname}`, { headers: request.headers }, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
    });
    using proxy = await listening(server);
    const engine: EngineRoutes = {
      HttpProxy: `http://${proxy.address}`,
      HttpsProxy: `http://${proxy.address}`,
      RegistryConfig: {
        Mirrors: [`http://${open.address}/`],
        IndexConfigs: { "registry.test": { Secure: false } },
      },
    };
    assert.equal(await outcome(`registry.test/${proxied}`, engine), "converted");
    assert.equal(await outcome(mirrored, engine), "converted");
    assert.deepEqual([...hosts], ["registry.test"]);
  });

  it("trusts a registry's certificate only if it is in Docker's certs.d folder", async () => {
    const name = await published(open);
    using scratch = new Scratch();
    const files = await ownCertificate(scratch.path, "127.0.0.1");
    const key = readFileSync(files.key);
    const cert = readFileSync(files.cert);
    using secure = await listening(
      tls.createServer({ key, cert }, (client) => {
        const registry = net.connect(Number(open.address.split(":")[1]), "127.0.0.1");
        client
          .on("error", () => registry.destroy())
          .pipe(registry)
          .pipe(client);
      }),
    );
    using _ = withEnv({ DOCKER_CONFIG: scratch.path });
    const reference = `${secure.address}/${name}`;
    assert.match((await convert(reference, {}, quietOptions))?.engineMessage ?? "", /x509/);
    const folder = scratch.at("certs.d", secure.address);
    mkdirSync(folder, { recursive: true });
    writeFileSync(path.join(folder, "ca.crt"), cert);
    assert.equal(await outcome(reference, {}), "converted");
  });

  it("cleans up if it is interrupted during a stalled download", async () => {
    const server = http.createServer((request, response) => {
      if (request.url === "/v2/") response.end("{}");
    });
    using stalled = await listening(server);
    const reference = `${stalled.address}/my/mesos:1`;
    const stop = new AbortController();
    const onProgress = (line: string): void => {
      if (/^converting .*: \d+ MB unpacked$/.test(line)) stop.abort();
    };
    await assert.rejects(
      convert(reference, loopback, { ...quietOptions, onProgress, signal: stop.signal }),
      /abort/i,
    );
    await eventually("the removal of skopeo's container", 60, async () =>
      (await docker(["ps", "--all", "--no-trunc"])).includes(reference) ? undefined : true,
    );
    assert.equal(await findImage(reference), undefined);
  });
});
