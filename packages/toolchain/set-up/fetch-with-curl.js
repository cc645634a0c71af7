// @ts-check
// Makes Pulumi's npm installer download with curl, which honours the proxy variables and the system's certificates.
// This file is preloaded only if a proxy is set. The installer fetches a single shell script, which needs curl anyway.
"use strict";
const { must } = require("../../../core/launch/run");

globalThis.fetch = async (url) => {
  const address = url instanceof Request ? url.url : url.toString();
  const { stdout } = await must(["curl", "--fail", "--silent", "--show-error", "--location", address]);
  return new Response(stdout);
};
