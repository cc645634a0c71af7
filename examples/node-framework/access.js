// @ts-check
// Sends requests to a master, over TLS and with credentials if the cluster needs them (docs/security.md).
"use strict";
const fs = require("node:fs");
const http = require("node:http");
const https = require("node:https");

const {
  MESOS_MATRIX_SCHEME: scheme,
  MESOS_MATRIX_CA_FILE: authorityFile,
  MESOS_MATRIX_PRINCIPAL: principal,
  MESOS_MATRIX_SECRET: secret,
} = process.env;
const ca = authorityFile ? fs.readFileSync(authorityFile) : undefined;

/** @param {http.RequestOptions} options @returns {http.ClientRequest} */
function request(options) {
  // Open a new connection each time, because a pooled connection could have died unnoticed.
  const all = { ...options, agent: false, auth: principal ? `${principal}:${secret}` : undefined };
  if (scheme !== "https") return http.request(all);
  return https.request({ ...all, ca }).on("error", (/** @type {NodeJS.ErrnoException} */ error) => {
    if (!/CERT|SIGNATURE/.test(error.code ?? "")) return;
    // Trying again cannot help.
    console.log(`the master is not trusted: ${error.message}`);
    process.exit(1);
  });
}

module.exports = { request, principal: principal || undefined };
