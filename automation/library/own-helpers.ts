// A Pulumi that this process starts, as for an inline program, has no project in which its commands could find our helpers.
// It inherits these variables instead, also for a destroy that never runs the program.
import { helperVariables } from "../../engine/helper-command";

for (const [name, value] of Object.entries(helperVariables())) process.env[name] ??= value;
