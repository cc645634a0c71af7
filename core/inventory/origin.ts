// Many projects have a cluster.yaml. So a name that we derive from a file leads only to a cluster of that file's project.
import * as path from "node:path";
import { PreconditionError } from "../base/errors";
import { printable } from "../base/text";
import { nearestName } from "../validation/name";
import { stemOf } from "../config/cluster/cluster-file";
import type { ClusterSpec } from "../model/spec/spec";
import { readRecord } from "../records/cluster-record";
import { runProgram } from "../system/program";
import { realPath } from "../system/try-read";

/**
 * Names a file so that it is the same in every checkout: `acme/shop:deploy/cluster.yaml` in a clone of that repository, and
 * otherwise `deploy/cluster.yaml`.
 */
export async function originOf(file: string): Promise<string> {
  const folder = folderOf(file);
  const git = async (...args: string[]): Promise<string> => {
    const { code, stdout } = await runProgram("git", ["-C", folder, ...args], { timeout: 10 });
    return code === 0 ? stdout.trim() : "";
  };
  const [url, prefix] = await Promise.all([
    git("config", "remote.origin.url"),
    git("rev-parse", "--show-prefix"),
  ]);
  // The host and the login differ between ssh and HTTPS, and may have a password.
  const repository = /(?:[^/:@]+\/)?[^/:@]+$/.exec(url.replace(/(?:\.git)?\/*$/, ""))?.[0].toLowerCase();
  const start =
    repository === undefined ? `${path.basename(folder).replaceAll(":", "_")}/` : `${repository}:${prefix}`;
  return `${start}${path.basename(file)}`;
}

/**
 * @param origin that of the existing cluster with this name. A cluster of an earlier release has none.
 * @throws PreconditionError if the name was derived from a file, and the cluster is another project's
 */
export async function requireOwnProject(
  { name, nameFrom: file }: Pick<ClusterSpec, "name" | "nameFrom">,
  origin: string | undefined,
): Promise<void> {
  // A script may have copied the spec, and given it another name.
  if (file === undefined || nearestName(stemOf(file)) !== name) return;
  const recorded = readRecord(name)?.given?.file;
  const other = recorded ?? origin;
  if (other === undefined || (recorded !== undefined && folderOf(recorded) === folderOf(file))) return;
  // On one machine, two folders of the same name are two projects, unless they are clones of one repository.
  const isComparable = origin !== undefined && (recorded === undefined || origin.includes(":"));
  if (isComparable && withoutFileName(origin) === withoutFileName(await originOf(file))) return;
  throw new PreconditionError(
    [
      `the cluster ${name} belongs to ${printable(other)}, and ${printable(file)} gets the same name from its file name`,
      `write another name: in ${printable(path.basename(file))}, or name: ${name} if both describe the same cluster`,
    ].join("\n"),
  );
}

function folderOf(file: string): string {
  return path.dirname(realPath(file));
}

function withoutFileName(origin: string): string {
  return origin.replace(/[^/:]*$/, "");
}
