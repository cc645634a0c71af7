import { tlsMode } from "../mesos/flags/ssl";
import type { ReadinessNode, ReadinessPlan } from "./plan";
import type { ClusterSpec } from "./spec/spec";

export function schemeOf(node: Pick<ReadinessNode, "tls"> | undefined): "http" | "https" {
  return node?.tls === undefined ? "http" : "https";
}

/** Whether the masters speak only TLS. */
export function usesTls({ readiness }: { readonly readiness: Pick<ReadinessPlan, "nodes"> }): boolean {
  return readiness.nodes.some(({ role, tls }) => role === "master" && tls !== undefined);
}

/** Returns the scheme that a node's clients use. The proxy at `leader.mesos` has no TLS itself, but passes the masters' on. */
export function clientScheme(nodes: readonly ReadinessNode[], key: string): "http" | "https" {
  const node = nodes.find((one) => one.key === key);
  return schemeOf(node?.role === "leader-proxy" ? nodes.find(({ role }) => role === "master") : node);
}

/** Whether the masters refuse connections without TLS. */
export function hasOnlyTls({ tls, masters }: ClusterSpec): boolean {
  return tls === true || (masters.image.kind !== "simulator" && tlsMode(masters.env) === "only");
}
