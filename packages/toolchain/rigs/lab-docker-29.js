// @ts-check
// Docker Engine 29 for the lab. Debian and conda-forge have no package of it, so the engine is built from its Go module.
// The client comes from conda-forge.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { cacheDir } = require("../../../core/launch/layout");
const { installFromConda } = require("../set-up/conda");
const { buildGoBinary, goBinaryPath } = require("../pulumi-builds/go-build");

const moby = "github.com/moby/moby/v2";
/** The release that the module's version in go.mod stands for, according to its releases/versions.yaml. */
const engineVersion = "29.8.1";

/** @type {import("../pulumi-builds/go-build").GoBinary[]} */
const programs = ["dockerd", "docker-proxy"].map((name) => ({
  name,
  module: path.join(__dirname, "docker-engine"),
  package: `${moby}/cmd/${name}`,
  flags: [
    // Optimising would take most of the build's time. The standard library is shared with our other builds.
    ...["-gcflags=all=-dwarf=false -l -N", "-gcflags=std=-dwarf=false"],
    ...["-ldflags", `-s -w -X ${moby}/dockerversion.Version=${engineVersion}`],
  ],
  system: "linux",
}));

const clientFolder = path.join(cacheDir, "lab", "docker-cli-29");
const client = path.join(clientFolder, "bin", "docker");

/** The paths of the engine's programs and the client. */
const docker29Programs = () => ({ engine: programs.map(goBinaryPath), client });

const docker29Present = () => [...docker29Programs().engine, client].every((file) => fs.existsSync(file));

/** @param {(line: string) => void} onProgress */
async function provideDocker29(onProgress) {
  if (!fs.existsSync(client)) await provideClient();
  onProgress(`building Engine ${engineVersion}`);
  for (const program of programs) await buildGoBinary(program);
}

async function provideClient() {
  fs.mkdirSync(path.dirname(client), { recursive: true });
  const draft = fs.mkdtempSync(path.join(clientFolder, "draft-"));
  try {
    const prefix = path.join(draft, "conda");
    await installFromConda(prefix, ["--no-deps", "docker-cli=29"], "Docker's client");
    fs.renameSync(path.join(prefix, "bin", "docker"), client);
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
}

module.exports = { docker29Programs, docker29Present, provideDocker29 };
