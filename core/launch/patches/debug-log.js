// @ts-check
// Disables the SDK's debug log, which contains every engine response, including secrets. `pulumi up --json` prints that
// log, and the Automation API writes it to a temporary file. The SDK has no setting to turn it off.
"use strict";
const { onLoad } = require("./on-load");

onLoad("log/index.js", { after: (log) => (log.debug = () => Promise.resolve()) });
