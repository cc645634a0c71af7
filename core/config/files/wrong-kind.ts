import { advise } from "../../base/advice";
import { type Fault, type View } from "../../validation/fault";
import { valueAt, isMapping } from "../../base/json";

/** Reports a file with the wrong `kind` as a single error, instead of the many schema errors that it would cause. */
export function wrongKind({ value }: View, wanted: "Cluster" | "Matrix"): Fault | undefined {
  if (isMapping(value) && "config" in value && !("kind" in value))
    return {
      path: ["config"],
      at: "key",
      message: `this is a stack's config, and a file with kind: ${wanted} is needed here`,
      remedy: `to deploy the stack: ${advise("pulumi", "up")}`,
    };
  if ((documentKind(value) ?? wanted) === wanted) return undefined;
  return {
    path: ["kind"],
    at: "value",
    message:
      wanted === "Matrix"
        ? "this file describes one cluster, and a matrix is needed here"
        : "this file describes a matrix, and one cluster is needed here",
    remedy: `pass a file with kind: ${wanted}; to write one: ${advise("init", `${wanted.toLowerCase()}.yaml`)}`,
  };
}

/** Returns a document's `kind`, ignoring letter case, or undefined if it is neither Cluster nor Matrix. */
export function documentKind(document: unknown): "Cluster" | "Matrix" | undefined {
  const kind = valueAt(document, ["kind"]);
  return (["Cluster", "Matrix"] as const).find(
    (one) => typeof kind === "string" && one.toLowerCase() === kind.toLowerCase(),
  );
}
