// @ts-check
// Programs that can be built from Go modules if the official downloads are unreachable.
"use strict";
const path = require("node:path");
const { root, versions } = require("../../../core/launch/layout");

/**
 * The linker flags that set the version of the Pulumi CLI and its language host. The two versions must match,
 * because the programs compare them.
 * @param {string} version
 */
const versionStamp = (version) =>
  `-s -w -X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=v${version}`;
const stamp = versionStamp(versions.pulumi);

/** @typedef {"docker" | "command"} Plugin */

/** @type {Record<"pulumi" | "s3Pulumi" | "cloudPulumi" | "fullPulumi" | "language" | "clientV0" | "clientV0Executor" | "clientV1" | Plugin, import("./go-build").GoBinary>} */
const binaries = {
  pulumi: {
    name: "pulumi",
    module: path.join(__dirname, "slim-pulumi"),
    package: ".",
    flags: ["-ldflags", stamp],
    slim: path.join(__dirname, "slim-pulumi"),
  },
  s3Pulumi: {
    name: "pulumi",
    module: path.join(__dirname, "slim-pulumi"),
    package: ".",
    flags: ["-modfile", "s3.mod", "-ldflags", stamp],
    slim: path.join(__dirname, "slim-pulumi"),
    restored: ["blob/s3blob"],
  },
  cloudPulumi: {
    name: "pulumi",
    module: path.join(__dirname, "cloud-pulumi"),
    package: ".",
    flags: ["-ldflags", stamp],
    slim: path.join(__dirname, "slim-pulumi"),
    restored: ["backend/httpstate", "backend/httpstate/client", "secrets/service"],
    additions: path.join(__dirname, "cloud-pulumi/additions"),
  },
  fullPulumi: {
    name: "pulumi",
    module: path.join(__dirname, "full-pulumi"),
    package: "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi",
    flags: ["-ldflags", stamp],
  },
  language: {
    name: "pulumi-language-nodejs",
    module: path.join(__dirname, "language-nodejs"),
    package: "github.com/pulumi/pulumi/sdk/v3/nodejs/cmd/pulumi-language-nodejs",
    flags: ["-ldflags", stamp],
  },
  docker: {
    name: "pulumi-resource-docker",
    module: path.join(__dirname, "resource-docker"),
    package: ".",
    flags: ["-ldflags", "-s -w"],
    slim: path.join(__dirname, "resource-docker/slim"),
  },
  command: {
    name: "pulumi-resource-command",
    module: path.join(__dirname, "resource-command"),
    package: ".",
    flags: ["-ldflags", "-s -w"],
    slim: path.join(__dirname, "resource-command/adapted"),
  },
  clientV0: {
    name: "mesos-go-v0",
    module: path.join(root, "test/fixtures/clients"),
    package: "./v0",
    flags: ["-ldflags", "-s -w"],
  },
  clientV0Executor: {
    name: "mesos-go-v0-executor",
    module: path.join(root, "test/fixtures/clients"),
    package: "./v0-executor",
    flags: ["-ldflags", "-s -w"],
  },
  clientV1: {
    name: "mesos-go-v1",
    module: path.join(root, "test/fixtures/clients"),
    package: "./v1",
    flags: ["-ldflags", "-s -w"],
  },
};

module.exports = { binaries, versionStamp };
