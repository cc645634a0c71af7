// @ts-check
// npm runs this before it packs this repository, as it does for an installation from git.
"use strict";
require("./build").ensureBuilt();
