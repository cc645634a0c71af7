// @ts-check
// Prepares the quickstart's images as `run` does, with the code of any checkout and on another base image.
// first-build.ts times it. Usage: node build-images.js CHECKOUT BASE_IMAGE
"use strict";
const path = require("node:path");

const [checkout = "", base = ""] = process.argv.slice(2);
const load = (/** @type {string} */ name) => require(path.join(checkout, "dist", name));

async function main() {
  // Releases have no setting for the base image.
  load("automation/images/debian-base").localBase = base;
  const { cells, test } = load("config/load").loadMatrixFile("examples/quickstart.yaml");
  const chosen = cells.map((/** @type {unknown} */ cell, /** @type {number} */ index) => ({ cell, index }));
  const say = (/** @type {string} */ line) => console.error(`${process.uptime().toFixed(1)} s  ${line}`);
  const { prepareCells } = load("automation/matrix/preparation");
  const { images, recorder } = await prepareCells({ run: "bench", test, cells: chosen }, { say });
  if (recorder?.image !== undefined) console.log(recorder.image.reference);
  const problem = [...images.values(), recorder?.unavailable].find((one) => typeof one === "string");
  if (problem !== undefined) throw new Error(problem);
}

void main();
