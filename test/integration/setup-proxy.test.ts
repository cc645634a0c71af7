import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import * as path from "node:path";
import { root, Scratch } from "../helpers/harness";
import { outside } from "../helpers/outside";
import { ownCertificate } from "../unit/own-certificates";

const server = "get.pulumi.com";

/**
 * A fake Pulumi install script. It installs a fake CLI that reports all plugins as present, so that nothing
 * else is downloaded.
 */
const installScript = `
  while [ "$1" != --install-root ]; do shift; done
  mkdir -p "$2/bin" && cd "$2/bin" && touch pulumi-language-nodejs
  printf '#!/bin/sh\\necho "$PLUGINS"\\n' > pulumi && chmod +x pulumi`;

/**
 * A preload script that disables direct downloads, so that the installer cannot reach the real server even if
 * it ignores the proxy.
 */
const noDirectFetch = `
  const dns = require("node:dns");
  const { lookup } = dns;
  dns.lookup = (host, options, done) =>
    host === "${server}" ? done(new Error("fetch ignored the proxy")) : lookup(host, options, done);`;

describe("the setup script behind a proxy", () => {
  it("downloads Pulumi through the proxy with the real npm installer", async () => {
    using scratch = new Scratch();
    const { key, cert } = await ownCertificate(scratch.path, server);
    // A fake Pulumi download server. The test proxy sends all requests here instead of to the internet.
    const pulumi = createTlsServer({ key: readFileSync(key), cert: readFileSync(cert) }, (_, answer) =>
      answer.end(installScript),
    );
    const tunnels: string[] = [];
    await using proxy = createServer().listen(0, "127.0.0.1");
    proxy.on("connect", ({ url = "" }, socket) => {
      tunnels.push(url);
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      pulumi.emit("connection", socket);
    });
    await once(proxy, "listening");

    const registry = execFileSync("npm", ["config", "get", "registry"], { encoding: "utf8" }).trim();
    const { dependencies } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as {
      dependencies: Record<string, string>;
    };
    const plugins = ["docker", "command"].map((name) => ({
      name,
      kind: "resource",
      version: dependencies[`@pulumi/${name}`],
    }));
    // Restrict the PATH, so that the setup script finds neither Pulumi nor Go on this machine.
    const programs = "node npm sh env curl mkdir touch chmod";
    const link = `mkdir bin && for name in ${programs}; do ln -s "$(command -v $name)" bin/; done`;
    assert.equal((await outside(scratch.path, ["sh", "-ec", link])).code, 0);

    const setup = path.join(root, "packages", "toolchain", "setup.js");
    const { code, stderr } = await outside(scratch.path, ["node", setup, "--only", "pulumi"], {
      ...{ PATH: scratch.at("bin"), XDG_CACHE_HOME: scratch.path, PULUMI_HOME: scratch.path },
      HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      ...{ https_proxy: "", no_proxy: "", NO_PROXY: new URL(registry).hostname },
      NODE_OPTIONS: `--require ${scratch.file("no-fetch.js", noDirectFetch)}`,
      ...{ SSL_CERT_FILE: cert, PLUGINS: JSON.stringify(plugins) },
    });
    assert.equal(code, 0, stderr);
    assert.deepEqual(tunnels, [`${server}:443`]);
    const decision = readFileSync(scratch.at("mesos-matrix", "toolchain.json"), "utf8");
    assert.match(decision, /"pulumiRoot": ".*\/pulumi-home\/versions\/[\d.]+"/);
  });
});
