// Our declarations use ErrorOptions, which the ES2020 target of `pulumi new typescript` lacks.
/// <reference lib="es2022.error" preserve="true" />

// Import this first: an old Node would fail later, with an error that does not name the cause.
import { PreconditionError } from "../base/errors";
import { launchScript } from "./launch";

const problem = launchScript("node-version").packageNodeProblem();
if (problem !== undefined) throw new PreconditionError(`mesos-matrix: ${problem}`);
