// @ts-check
// Pins the seed of property-based tests, so that they do not fail at random.
// For other seeds, use `npm run test:soak explore` or SEED=<the seed of a failed run>.
"use strict";
const { randomInt } = require("node:crypto");
const fc = require("fast-check");

const { SEED: wanted = "1" } = process.env;
const seed = wanted === "new" ? randomInt(2 ** 31) : Number(wanted);
if (!Number.isInteger(seed)) throw new Error(`SEED=${wanted} is neither a whole number nor "new"`);
fc.configureGlobal({ seed });
if (wanted !== "1") console.error(`SEED=${seed}`);
