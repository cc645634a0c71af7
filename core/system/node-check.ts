// Our declarations use ErrorOptions, which the ES2020 target of `pulumi new typescript` lacks.
/// <reference lib="es2022.error" preserve="true" />

// Import this first: an old Node fails with ERR_REQUIRE_ESM as soon as one of our dependencies is loaded.
import { PreconditionError } from "../base/errors";
import { launchScript } from "./launch";

const problem = launchScript("node-version").packageNodeProblem();
if (problem !== undefined) throw new PreconditionError(`mesos-matrix: ${problem}`);
