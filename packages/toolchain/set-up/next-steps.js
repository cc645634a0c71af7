// @ts-check
// Prints the next steps at the end of `npm start`.
"use strict";
const path = require("node:path");

console.log(`
To test your own framework:
  export PATH="$PATH:${path.join(__dirname, "..", "..", "..", "bin")}"
  cd <its folder>
  mesos-matrix init matrix.yaml
  mesos-matrix run matrix.yaml`);
