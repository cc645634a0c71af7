// @ts-check
// Every entry point loads this first, because an older Node would fail later with an error that does not name the
// cause. It must run on any Node, so it imports nothing and uses no recent syntax.
"use strict";

if (Number.parseInt(process.versions.node, 10) < 26) {
  const message = `mesos-matrix needs Node 26 or newer, but this is Node ${process.versions.node}`;
  // A user's own program gets an error that it can catch.
  const ours = __dirname.replace(/(?:dist\/)?core\/launch$/, "");
  if (!(require.main && require.main.filename.startsWith(ours))) throw new Error(message);
  console.error(message);
  process.exit(3);
}

module.exports = {};
