// @ts-check
// Keeps source positions out of the stacks that a worker updates. Pulumi stores each resource's stack trace with paths
// relative to the project's folder. For our own stacks that folder is in the state folder, so they would spell out where
// this package is installed. The SDK has no setting for this, so V8 gives its `callsites` function an empty trace.
"use strict";

if ("prepareStackTrace" in Error) {
  const usual = Error.prepareStackTrace.bind(Error);
  Error.prepareStackTrace = (error, frames) =>
    frames[0]?.getFunctionName() === "callsites" ? error.name : usual(error, frames);
}
