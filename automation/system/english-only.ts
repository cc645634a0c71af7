// zod loads its messages in some sixty languages, which would slow down every command that reads a config. It imports
// the English ones separately. If another version moves this file, we are only slower. The library must not import
// this module, because a user's program may share our copy of zod.
import { Module } from "node:module";
import * as path from "node:path";

const file = path.join(path.dirname(require.resolve("zod")), "v4", "locales", "index.cjs");
require.cache[file] ??= Object.assign(new Module(file), { filename: file, loaded: true });
