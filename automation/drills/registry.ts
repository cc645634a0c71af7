import { isPrecondition } from "../../core/connection/failure";
import { registryOf } from "../../core/images/registry/look-up";
import type { Registry } from "../../core/model/spec/image-references";
import { readRecord } from "../../core/records/cluster-record";
import { programRegistry } from "../../core/records/program-record";

/**
 * Returns the registry that a running cluster was created with. The login is left out if its password is not
 * available in this shell, because most drills pull nothing, and Docker may have a login of its own.
 */
export function recordedRegistry(cluster: string): Registry | undefined {
  const record = readRecord(cluster);
  if (record === undefined) {
    const address = programRegistry(cluster);
    return address === undefined ? undefined : { address, login: undefined };
  }
  const spec = record.registry;
  try {
    return registryOf(spec);
  } catch (error) {
    if (spec === undefined || !isPrecondition(error)) throw error;
    return { address: spec.address, login: undefined };
  }
}
