// A Mocha reporter, written by `mesos-matrix init`. Commit it with the matrix file, whose command loads it.
// Mocha takes only one reporter, and its xunit reporter prints nothing, so this one combines spec and xunit.
const { realpathSync } = require("fs");
const { createRequire } = require("module");

// Use the Mocha that is running, which may not be installed in this project.
const { reporters } = createRequire(realpathSync(process.argv[1]))("mocha");

module.exports = class extends reporters.XUnit {
  constructor(runner, options) {
    super(runner, options);
    this.console = new reporters.Spec(runner, options);
  }
};
