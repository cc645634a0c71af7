import type { ReadinessNode, ReadinessPlan } from "./types";

export function schemeOf(node: Pick<ReadinessNode, "tls"> | undefined): "http" | "https" {
  return node?.tls === undefined ? "http" : "https";
}

/** Whether the masters speak only TLS. */
export function usesTls({ readiness }: { readonly readiness: Pick<ReadinessPlan, "nodes"> }): boolean {
  return readiness.nodes.some(({ role, tls }) => role === "master" && tls !== undefined);
}
