import type { ClusterSpec } from "../../config/spec";
import { tlsMode } from "../../mesos/flags/ssl";
import type { PlanInputs } from "../inputs";
import { Addresses } from "../subnet";
import type { ClusterPlan, ContainerPlan } from "../types";
import type { Planned } from "./container";
import { withPreload } from "./preload";

/** The discard port, to which images/preload/key-log.c sends. */
export const keyLogPort = 9;

const variable = "MESOS_MATRIX_KEY_LOG";

/** Lists the config sections, such as `masters`, whose nodes speak TLS. */
export function sectionsWithTls({ tls, masters, agents }: ClusterSpec): string[] {
  const parts = [
    ["masters", masters],
    ...agents.map((group, g) => [`agents[${g}]`, group] as const),
  ] as const;
  return parts.flatMap(([section, { image, env }]) =>
    image.kind !== "simulator" && (tls === true || tlsMode(env) !== "off") ? section : [],
  );
}

/**
 * Makes a master or an agent send its TLS session keys to the recorder, if `keyLogs` has its section. Only root on that
 * machine, and a task that can read the node's private key anyway, could capture them too. Only a recorded cell's cluster
 * sends them, but it goes on doing so if it is kept or stays warm.
 */
export function withKeyLog(node: Planned, section: string, { keyLogs, subnet }: PlanInputs): Planned {
  const inputs = keyLogs?.[section];
  if (inputs === undefined) return node;
  const { env, uploads } = withPreload(node.container, "key-log", inputs);
  const [port = 0] = node.container.listen;
  // Both stay on the node's machine. Nodes on an ssh host share its loopback, so each gets an address of its own there.
  const address = subnet === undefined ? `127.9.${port >> 8}.${port & 255}` : new Addresses(subnet).gateway();
  return { ...node, container: { ...node.container, env: { ...env, [variable]: address }, uploads } };
}

/** Returns the address to which a node sends its session keys, if it does. */
export function keyLogAddress({ containers }: ClusterPlan, key: string): string | undefined {
  return containers.find((one) => one.key === key)?.env[variable];
}

export function logsKeys({ env }: ContainerPlan): boolean {
  return variable in env;
}
