// Checks that the socket mounted at /run/docker.sock belongs to the right engine, since a machine may have several.
// Exits with 0 if that engine knows the container running this script. The container's host name is its id.
"use strict";
const path = `/containers/${require("node:os").hostname()}/json`;
require("node:http")
  .get({ socketPath: "/run/docker.sock", path, signal: AbortSignal.timeout(5000) }, (answer) => {
    process.exitCode = answer.resume().statusCode === 200 ? 0 : 1;
  })
  .on("error", () => (process.exitCode = 1));
