#!/usr/bin/env node
import "../../core/launch/require-node";
import "../../core/system/patches";
import { missingVariables } from "../../core/pulumi/environment";
import { runCommandLine } from "./command-line";
import { ignoreBrokenPipes } from "./messages";

ignoreBrokenPipes();
Object.assign(process.env, missingVariables());
void runCommandLine(process.argv.slice(2)).then((code) => {
  process.exitCode = code;
});
