import type { ClusterPlan, ReadinessNode } from "./types";

export function schemeOf(node: Pick<ReadinessNode, "tls"> | undefined): "http" | "https" {
  return node?.tls === undefined ? "http" : "https";
}

/** Whether the masters speak only TLS. */
export function usesTls({ readiness }: Pick<ClusterPlan, "readiness">): boolean {
  return readiness.nodes.some(({ role, tls }) => role === "master" && tls !== undefined);
}
