import { z } from "zod";
import type { SshHostSpec, SshTarget } from "../model/spec/spec";
import { buildHost } from "../config/targets/target";
import { hostSchema } from "../config/targets/target-schema";
import { writeLoginFile } from "../records/login-files";
import { PreconditionError } from "../base/errors";
import { useStackOf } from "../inventory/find-stack";
import { backendOf, backendText } from "../pulumi/backend-choice";
import { requireKnown } from "../pulumi/failure";

/** The schema of a stack's `hosts` output. Each host may include the private key that the stack generated. */
const hostsSchema = z.array(z.object({ privateKey: z.string().optional() }).loose()).min(1);

/** Returns a target's hosts. Those of a pool are read from its stack, unless a cell has already chosen among them. */
export async function listedHosts({
  hosts,
  hostsFrom,
}: Pick<SshTarget, "hosts" | "hostsFrom">): Promise<readonly SshHostSpec[]> {
  return hostsFrom === undefined || hosts.length > 0 ? hosts : poolHosts(hostsFrom);
}

/**
 * Reads the hosts that another stack created. Its `hosts` output is a list of mappings in the format of
 * `target.hosts`, each with an optional secret `privateKey`.
 * @throws PreconditionError if the stack does not exist or outputs no hosts
 */
export async function poolHosts(stack: string): Promise<SshHostSpec[]> {
  const place = requireKnown(await useStackOf(stack));
  const found = await (await import("../pulumi/stack.js")).findStack(stack, place);
  if (found === undefined) {
    throw new PreconditionError(
      `the Pulumi project mesos-matrix has no stack ${stack} in ${backendText(backendOf(stack))} to take hosts from\ncorrect hostsFrom: or the backend, or for a stack of another project, pass its hosts output to target.hosts with a StackReference`,
    );
  }
  const outputs = await found.workspace.stackOutputs(found.name);
  const given = hostsSchema.safeParse(outputs.hosts?.value);
  if (!given.success) {
    throw new PreconditionError(
      `the stack ${stack} has no hosts output with a list of hosts\nbring it up first, or check its outputs`,
    );
  }
  return given.data.map(({ privateKey, ...rest }, i) => {
    const identity = privateKey === undefined ? {} : { identity: writeKeyFile(stack, i, privateKey) };
    const host = hostSchema.safeParse({ ...rest, ...identity });
    if (host.success) return buildHost(host.data, i);
    const wrong = host.error.issues.map(({ path: at, message }) => `${at.join(".")}: ${message}`).join("; ");
    throw new PreconditionError(`hosts[${i}] of the stack ${stack} is not a host (${wrong})`);
  });
}

/**
 * Writes a private key to a file in the state folder, because ssh reads keys only from files. Only the current
 * user can read the file.
 */
export function writeKeyFile(stack: string, index: number, key: string): string {
  return writeLoginFile("keys", `${stack}-${index + 1}`, key.endsWith("\n") ? key : `${key}\n`);
}
