import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import * as path from "node:path";
import { pluginVersions } from "../../core/pulumi/plugins";
import { packageRoot } from "../../core/system/paths";
import { collectOutput, startProgram } from "../../core/system/program";
import { cli, uniqueName } from "../helpers/harness";
import { useScratch } from "../helpers/scratch";
import { until } from "../helpers/until";

/** The real Pulumi CLI downloads from a server on loopback. The plugins are empty files, and no cluster starts. */
describe("downloading Pulumi's plugins", () => {
  const scratch = useScratch();
  let server: Server;
  let env: Record<string, string>;
  let asked: string[];
  /** The server answers once this resolves, with 404 if it resolves to false. */
  let isServed: Promise<boolean>;

  beforeEach(async () => {
    asked = [];
    isServed = Promise.resolve(true);
    server = createServer((request, response) => {
      const program = /pulumi-resource-[a-z]+/.exec(request.url ?? "")?.[0] ?? "";
      asked.push(program.replace("pulumi-resource-", ""));
      scratch.file(program, "");
      const archive = execFileSync("tar", ["-czf", "-", "-C", scratch.path, program]);
      void isServed.then((yes) => (yes ? response.end(archive) : response.writeHead(404).end()));
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    env = {
      PULUMI_HOME: scratch.at("home"),
      PULUMI_PLUGIN_DOWNLOAD_URL_OVERRIDES: `^.*=http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "false",
    };
  });
  afterEach(() => {
    server.close().closeAllConnections();
  });

  /** Installs the plugins for a target in another process. */
  function install(target: string): { said: () => string; done: Promise<void> } {
    const code = `require(process.argv[1]).installPlugins([process.argv[2]], { onProgress: console.log })`;
    const module = path.join(__dirname, "..", "..", "core", "pulumi", "plugins.js");
    const { child, ended } = startProgram(process.execPath, ["-e", code, module, target], { env });
    return {
      said: collectOutput(child.stdout),
      done: ended.then((end) => assert.equal(end.code, 0, end.stderr)),
    };
  }

  it("asks for the versions that the providers' SDKs need", () => {
    for (const [name, version] of Object.entries(pluginVersions)) {
      const file = path.join(packageRoot, "node_modules", "@pulumi", name, "package.json");
      assert.equal((JSON.parse(readFileSync(file, "utf8")) as { version: string }).version, version);
    }
  });

  it("downloads each plugin once for two commands, and Google's only for target: gcp", async () => {
    let answer: (isFound: boolean) => void = () => undefined;
    isServed = new Promise((resolve) => (answer = resolve));
    const first = install("local");
    await once(server, "request");
    const second = install("ssh");
    await until("the second command waits", () => /waiting for/.exec(second.said())?.[0]);
    answer(true);
    await Promise.all([first.done, second.done]);
    assert.deepEqual(asked, ["docker", "command"]);
    assert.match(first.said(), /^downloading Pulumi's docker plugin 5[^]*^downloading Pulumi's command/m);
    assert.match(second.said(), /^waiting for process \d+, which is downloading Pulumi's plugins\n$/);

    await install("gcp").done;
    assert.deepEqual(asked.slice(2), ["gcp", "tls"]);
  });

  it("downloads a plugin again if its installation was interrupted", async () => {
    await install("local").done;
    const plugins = scratch.at("home", "plugins");
    writeFileSync(path.join(plugins, `resource-command-v${pluginVersions.command}.partial`), "");
    await install("local").done;
    assert.deepEqual(asked, ["docker", "command", "command"]);
    assert.ok(!readdirSync(plugins).some((name) => name.endsWith(".partial")));
  });

  for (const command of ["run", "up"]) {
    it(`stops ${command} with the server's reason before any cluster starts`, async () => {
      isServed = Promise.resolve(false);
      const cluster = { mesos: { version: "1.11.0", image: "apache" } };
      const matrix = { kind: "Matrix", axes: { timings: ["fast", "default"] }, test: { command: ["true"] } };
      const kind = command === "run" ? matrix : { kind: "Cluster" };
      const config = { apiVersion: "mesos-matrix/v1", name: uniqueName("plugins"), cluster, ...kind };
      const file = scratch.file("config.yaml", JSON.stringify(config));
      const out = command === "run" ? ["--out", scratch.path] : [];
      const { code, stderr } = await cli([command, file, ...out], { env });
      assert.equal(code, 3, stderr);
      assert.match(stderr, /downloading Pulumi's docker plugin[^]*could not be downloaded: [^]*404/);
      assert.deepEqual([...new Set(asked)], ["docker"]);
    });
  }
});
