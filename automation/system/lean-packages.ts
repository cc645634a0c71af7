import { launchScript } from "./launch";

/** See launch/lean-packages.js. To be imported before all packages. */
export const { withoutDebugging } = launchScript("lean-packages");
