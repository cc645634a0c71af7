import type { PlanInputs } from "../../model/inputs";
import { Addresses } from "../../model/subnet";
import type { Planned } from "./container";
import { withPreload } from "./preload";
import { keyLogVariable } from "../../model/node-settings";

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
  return { ...node, container: { ...node.container, env: { ...env, [keyLogVariable]: address }, uploads } };
}
