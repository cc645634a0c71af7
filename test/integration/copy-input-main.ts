// A helper program for a command resource: copies its standard input to the file that the command names.
import { readFileSync, writeFileSync } from "node:fs";

writeFileSync(process.argv[2] ?? "", readFileSync(0));
