import assert from "node:assert/strict";
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { inspect } from "node:util";
import { localBase } from "../../core/images/debian-base";
import { findImage } from "../../core/images/engine-images";
import { download } from "../../core/images/proxy/download";
import { found } from "../../core/images/registry/look-up";
import { listTags } from "../../core/images/registry/tags";
import { withSoftware } from "../../core/images/sources/agent-software";
import { programsImage, releaseImage } from "../../core/images/sources/apache/apache";
import { docker } from "../../core/engine/docker";
import { httpGet } from "../../core/engine/http-get";
import { apacheLibrary } from "../../core/mesos/images/apache";
import { quietOptions, Scratch, uniqueName } from "../helpers/harness";
import { freePort } from "../helpers/free-port";
import { until } from "../helpers/until";
import { withEnv } from "../helpers/with-env";

const password = uniqueName("password");
const egg = "mesos.scheduler-1.4.3.linux-x86_64.tar.gz";

// These tests use tinyproxy. It forwards every request to the test server, so packages.test is reachable only
// through the proxy.
describe("an image build behind an authenticated proxy on localhost", () => {
  const scratch = new Scratch();
  const files = new Map<string, string | Buffer>([
    ["/hello", "hello through the proxy\n"],
    ["/simple/mesos-scheduler/", `<a href="/${egg}">${egg}</a>`],
  ]);
  const tunnels: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    const { pathname } = new URL(url, "http://packages.test");
    if (pathname === "/moved") return void response.writeHead(302, { location: "/hello" }).end();
    const type = pathname.endsWith("/") ? "text/html" : "application/octet-stream";
    response.writeHead(files.has(pathname) ? 200 : 404, { "content-type": type }).end(files.get(pathname));
  }).on("connect", ({ url = "" }, socket) => {
    tunnels.push(url);
    socket.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
  });
  const argvLog = scratch.at("argv");
  const createdImages: string[] = [];
  const progress: string[] = [];
  const options = { ...quietOptions, onProgress: (line: string) => void progress.push(line) };
  let tinyproxy: ChildProcess | undefined;
  let port: number;
  let programs: string;
  let environment: Disposable | undefined;
  const address = (secret = password): string => `http://ann:${secret.replace("-", "%2D")}@127.0.0.1:${port}`;

  before(async () => {
    programs = (await programsImage(quietOptions)).id;
    await once(server.listen(0, "127.0.0.1"), "listening");
    port = await freePort();
    const upstream = `Upstream http 127.0.0.1:${(server.address() as AddressInfo).port}`;
    const config = `Listen 127.0.0.1\nPort ${port}\nTimeout 60\nBasicAuth ann ${password}\n${upstream}\n`;
    tinyproxy = spawn("tinyproxy", ["-d", "-c", scratch.file("tinyproxy.conf", config)], { stdio: "ignore" });
    await until("the proxy", () => httpGet({ port }, "/").catch(() => undefined));
    const client = execFileSync("sh", ["-c", "command -v docker"], { encoding: "utf8" }).trim();
    scratch.program("docker", `#!/bin/sh\necho "$@" >>${argvLog}\nexec ${client} "$@"\n`);
    scratch.file("argv", "");
    mkdirSync(scratch.at("egg"));
    copyFileSync("/bin/true", scratch.at("egg", "_scheduler.so"));
    files.set(`/${egg}`, execFileSync("tar", ["-cz", "-C", scratch.path, "egg"]));
    const inherited = Object.keys(process.env).filter((name) => /_proxy$/i.test(name));
    environment = withEnv({
      ...Object.fromEntries(inherited.map((name) => [name, undefined])),
      PATH: scratch.searchPath(),
      PIP_INDEX_URL: "http://packages.test/simple",
      PIP_TRUSTED_HOST: "packages.test",
      // pip needs its usual retries: tinyproxy closes each connection unannounced, and pip may just have reused it.
      PIP_RETRIES: undefined,
    });
  });
  afterEach(() => {
    assertNoPassword(readFileSync(argvLog, "utf8"));
    assertNoPassword(progress.join("\n"));
  });
  after(async () => {
    environment?.[Symbol.dispose]();
    server.closeAllConnections();
    tinyproxy?.kill("SIGKILL");
    server.close();
    scratch[Symbol.dispose]();
    for (const reference of createdImages) await docker(["rmi", reference]);
  });

  function assertNoPassword(text: string): void {
    assert.ok(!text.includes(password.slice(-6)), text);
  }

  async function assertNoProxyIn(reference: string): Promise<void> {
    createdImages.push(reference);
    const stored =
      (await docker(["image", "inspect", reference])) + (await docker(["history", "--no-trunc", reference]));
    assertNoPassword(stored);
    assert.doesNotMatch(await docker(["run", "--rm", reference, "env"]), /proxy/i);
  }

  async function install(script: string): ReturnType<typeof withSoftware> {
    const base = { ...found(localBase, (await findImage(localBase))!, "engine"), env: {} };
    return withSoftware(base, `# ${uniqueName("test")}\n${script}\n`, options);
  }

  function release(): ReturnType<typeof releaseImage> {
    const sha256 = createHash("sha256")
      .update(files.get(`/${egg}`)!)
      .digest("hex");
    const reference = `mesos-matrix/${uniqueName("proxied")}:1`;
    return releaseImage(reference, { ...apacheLibrary("1.4.3")!, sha256 }, programs, options);
  }

  const apt = "/usr/lib/apt/apt-helper download-file http://packages.test/hello /tmp/hello";

  it("lets apt use the proxy without leaving proxy settings in the image", async () => {
    using _ = withEnv({ HTTP_PROXY: address() });
    const { reference } = await install(`${apt}\necho "--- using $http_proxy"`);
    await assertNoProxyIn(reference);
    assert.equal(await docker(["run", "--rm", reference, "cat", "/tmp/hello"]), files.get("/hello"));
    assert.match(progress.join("\n"), /using http:\/\/ann:\[secret\]@127/);
  });

  it("reports a wrong proxy password without revealing it", async () => {
    using _ = withEnv({ http_proxy: address(`wrong${password}`) });
    await assert.rejects(install(`echo $http_proxy\n${apt}`), (error: Error) => {
      assert.match(error.message, /40[17][^]*\nA download failed with the proxy http:\/\/ann:\[secret\]@127/);
      assertNoPassword(inspect(error));
      return true;
    });
  });

  it("lets pip download the Mesos library through the proxy", async () => {
    using _ = withEnv({ http_proxy: address() });
    await assertNoProxyIn((await release()).reference);
  });

  it("uses the proxy from the docker client's config without storing it in the image", async () => {
    using config = new Scratch();
    config.file("config.json", JSON.stringify({ proxies: { default: { httpProxy: address() } } }));
    const host = await docker(["context", "inspect", "--format", "{{.Endpoints.docker.Host}}"]);
    let reference: string;
    {
      using _ = withEnv({ DOCKER_CONFIG: config.path, DOCKER_HOST: host.trim() });
      ({ reference } = await release());
    }
    await assertNoProxyIn(reference);
  });

  it("names the proxy in the error if the proxy rejects pip's request", async () => {
    using _ = withEnv({
      https_proxy: address(`wrong${password}`),
      PIP_INDEX_URL: "https://packages.test/simple",
      PIP_RETRIES: "1",
    });
    await assert.rejects(release(), (error: Error) => {
      assert.match(error.message, /pip cannot get through the proxy/);
      assertNoPassword(inspect(error));
      return true;
    });
  });

  it("sends downloads and registry tag requests through the proxy", async () => {
    using _ = withEnv({ http_proxy: address(), https_proxy: address() });
    const { body } = await download("http://packages.test/moved", undefined, AbortSignal.timeout(30_000));
    assert.equal(body, files.get("/hello"));
    assertNoPassword(JSON.stringify(await listTags("registry.test/mesos", undefined)));
    assert.ok(tunnels.includes("registry.test:443"), tunnels.join());
  });
});
