import { advise } from "../../base/advice";
import { type Fault, show, type View } from "../../validation/fault";
import { isMapping, type Mapping, valueAt } from "../../base/json";
import { isVersion } from "../../mesos/versions";
import { printable } from "../../base/text";

/** Reports a file with the wrong `kind` as a single error, instead of the many schema errors that it would cause. */
export function wrongKind({ value }: View, wanted: "Cluster" | "Matrix", source: string): Fault | undefined {
  if (!isMapping(value)) return undefined;
  // For a script's settings, the source is the name of a function.
  const file = /\.(?:ya?ml|json)$/.test(source) ? printable(source) : "FILE";
  if (wanted === "Matrix" && documentKind(value) === "Cluster") {
    return {
      path: ["kind"],
      at: "value",
      message: "this file describes one cluster, and a matrix is needed here",
      remedy: `pass a file with kind: Matrix, use \`${advise("up", file)}\` for one cluster, or write kind: Matrix and add axes: and test:`,
    };
  }
  if (wanted === "Cluster" && documentKind(value) === "Matrix") {
    return {
      path: ["kind"],
      at: "value",
      message: "this file describes a matrix, and one cluster is needed here",
      remedy: `pass a file with kind: Cluster, use \`${advise("run", file)}\` for a matrix, or write kind: Cluster${versionEdit(value)} and remove axes: and test:`,
    };
  }
  if (isMapping(value.services) && !("kind" in value) && !("cluster" in value)) {
    return {
      path: ["services"],
      at: "key",
      message: "this looks like a Compose file",
      remedy: `create a file that names it, and use that one: ${advise("init", `${wanted.toLowerCase()}.yaml`, "--compose", file)}`,
    };
  }
  if ("config" in value && !("kind" in value)) {
    return {
      path: ["config"],
      at: "key",
      message: "this looks like a stack's config (Pulumi.<stack>.yaml)",
      remedy: `write a file with apiVersion: mesos-matrix/v1 and kind: ${wanted}, or use \`${advise("pulumi", "up")}\` with the stack`,
    };
  }
  return undefined;
}

/** A matrix usually has its versions on an axis, and a cluster cannot do without one. */
function versionEdit(matrix: Mapping): string {
  const mesos = valueAt(matrix, ["cluster", "mesos"]);
  if (typeof mesos === "string" || valueAt(mesos, ["version"]) !== undefined) return "";
  return `, set cluster.mesos.version to ${show(versionIn(matrix))},`;
}

/** Returns the last version on a file's axis, or else that of its cluster. */
export function versionIn(document: unknown): string {
  const paths = [
    ["cluster", "mesos"],
    ["cluster", "mesos", "version"],
    ["axes", "mesos"],
  ];
  const written = paths.flatMap((path) => valueAt(document, path));
  return written.filter((one) => typeof one === "string").findLast(isVersion) ?? "1.11.0";
}

/** Returns the settings of one of a matrix's clusters. */
export function oneCluster(matrix: unknown): Mapping {
  const mappingAt = (...path: string[]): Mapping => [valueAt(matrix, path)].find(isMapping) ?? {};
  return { ...mappingAt("cluster"), mesos: { ...mappingAt("cluster", "mesos"), version: versionIn(matrix) } };
}

/** Returns a document's `kind`, ignoring letter case, or undefined if it is neither Cluster nor Matrix. */
export function documentKind(document: unknown): "Cluster" | "Matrix" | undefined {
  const kind = valueAt(document, ["kind"]);
  return (["Cluster", "Matrix"] as const).find(
    (one) => typeof kind === "string" && one.toLowerCase() === kind.toLowerCase(),
  );
}
