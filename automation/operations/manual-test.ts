import { mkdirSync } from "node:fs";
import * as path from "node:path";
import type { TestLibmesos } from "../../core/model/test-libmesos";
import type { ClusterPlan } from "../../core/model/plan";
import type { AccessOptions } from "../clusters/access/access";
import type { Endpoints } from "../clusters/access/endpoints";
import { LibmesosError, prepareLibmesos, relayOnlyError } from "../../core/checks/libmesos";
import { workFolder } from "../../core/records/program-record";
import type { Caller } from "./caller";

type Listener = Pick<Caller, "onProgress" | "warn"> & { readonly signal?: AbortSignal };

/** Describes a test that the user runs by hand, on a cluster that another command created. */
export function manualTest(plan: ClusterPlan, caller: Listener): AccessOptions {
  const out = path.join(workFolder(plan.cluster), "out");
  mkdirSync(out, { recursive: true });
  return { out, signal: caller.signal, libmesos: (endpoints) => libmesosOfRunning(plan, endpoints, caller) };
}

/**
 * Prepares libmesos for a command on this machine. A failure only prints a warning, because the running
 * cluster is still usable without the library.
 */
async function libmesosOfRunning(
  { libmesos, network }: ClusterPlan,
  endpoints: Endpoints,
  { onProgress, warn, signal }: Listener,
): Promise<TestLibmesos | undefined> {
  if (libmesos === undefined) return undefined;
  const cluster = { libmesos, target: { kind: network === undefined ? "ssh" : "local" } } as const;
  try {
    const prepared = await prepareLibmesos(
      cluster,
      { image: undefined, env: process.env },
      { onProgress, signal },
    );
    if (prepared?.setsAddress === true && endpoints.unrouted === true) throw relayOnlyError();
    return prepared;
  } catch (error) {
    if (!(error instanceof LibmesosError)) throw error;
    warn(error.message);
    return undefined;
  }
}
