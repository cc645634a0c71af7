import * as path from "node:path";
import { root, succeeds } from "../../helpers/harness";
import { outside } from "../../helpers/outside";

/** Puts the tarball of this checkout, or of a package from the registry, into a folder. Returns its path. */
export async function pack(folder: string, spec = "."): Promise<string> {
  const name = await succeeds(outside(root, ["npm", "pack", spec, "--silent", "--pack-destination", folder]));
  return path.join(folder, name.trim());
}

/** Installs packages into a folder, and returns the folder of their programs. */
export async function installTools(folder: string, ...specs: string[]): Promise<string> {
  await succeeds(outside(root, ["npm", "install", "--prefix", folder, "--no-audit", "--no-fund", ...specs]));
  return path.join(folder, "node_modules", ".bin");
}

export const nodePackage = (version: string): string => `node-linux-${process.arch}@${version}`;
