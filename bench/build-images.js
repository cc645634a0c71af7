// @ts-check
// Prepares the quickstart's images as `run` does, on another base image. first-build.ts times it.
// Usage: node build-images.js BASE_IMAGE
"use strict";
const path = require("node:path");

const [base = ""] = process.argv.slice(2);
const load = (/** @type {string} */ name) => require(path.join(__dirname, "..", "dist", name));

async function main() {
  // There is no setting for the base image.
  load("core/images/debian-base").localBase = base;
  const { cells, test } = load("core/config/files/load").loadMatrixFile("examples/quickstart.yaml");
  const chosen = cells.map((/** @type {unknown} */ cell, /** @type {number} */ index) => ({ cell, index }));
  const onProgress = (/** @type {string} */ line) =>
    console.error(`${process.uptime().toFixed(1)} s  ${line}`);
  const { prepareCells } = load("automation/runs/prepare/prepare-cells");
  const { images, recorder } = await prepareCells({ run: "bench", test, cells: chosen }, { onProgress });
  const problem = [...images.values(), recorder?.unavailable].find((one) => typeof one === "string");
  if (problem !== undefined) throw new Error(problem);
}

void main();
