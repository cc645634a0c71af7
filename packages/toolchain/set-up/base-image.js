// @ts-check
// Provides the Debian base image. A missing image is pulled, or built with debootstrap if no registry is
// reachable.
"use strict";
const { run, must } = require("../../../core/launch/run");
const debian = require("./debian");
const { Precondition } = require("../../../core/launch/precondition");

const baseImage = "mesos-matrix/debian:bookworm";
const official = "debian:bookworm-slim";

const present = async (/** @type {string} */ image) =>
  (await run(["docker", "image", "inspect", image, "--format", "{{.Id}}"])).code === 0;

/** @returns {Promise<boolean>} */
const baseImagePresent = () => present(baseImage);

/** @param {(line: string) => void} onProgress */
async function provideBaseImage(onProgress) {
  if (!(await present(official))) {
    onProgress(`pulling ${official}`);
    // The base image is for the engine's own platform, whatever the user's shell prefers.
    const env = { DOCKER_DEFAULT_PLATFORM: "" };
    const { code, stderr } = await run(["docker", "pull", "--quiet", official], { env, timeout: 180 });
    if (code !== 0) return makeBaseImage(reasonOf(stderr), onProgress);
  }
  await must(["docker", "tag", official, baseImage]);
}

/** Returns the engine's error message on one line. @param {string} stderr */
function reasonOf(stderr) {
  return stderr.replace("Error response from daemon: ", "").trim().replace(/\s+/g, " ") || "no reason given";
}

/** @param {string} reason why the image could not be pulled @param {(line: string) => void} onProgress */
async function makeBaseImage(reason, onProgress) {
  const failure = `${official} cannot be pulled (${reason})`;
  if (!debian.isRoot() || process.platform !== "linux") {
    if (/toomanyrequests|too many requests|rate limit/i.test(reason))
      throw new Precondition(failure, [
        "docker login   # raises Docker Hub's rate limit; or try again later",
      ]);
    const bootstrap =
      "sudo node packages/toolchain/setup.js --only base-image   # or make it with debootstrap";
    throw new Precondition(failure, [
      `docker pull ${official}   # once the engine reaches a registry`,
      ...(process.platform === "linux" ? [bootstrap] : []),
    ]);
  }
  onProgress(`${failure}: making it with debootstrap, about a minute`);
  const archive = await debian.minimalSystem();
  await must(["docker", "import", "--message", "Debian bookworm by debootstrap", archive, baseImage], {
    timeout: 300,
  });
}

module.exports = { baseImage, baseImagePresent, provideBaseImage };
