import * as path from "node:path";
import { typedPulumi } from "../system/invocation";
import type { AdvisedCluster, ProgramCluster } from "../base/advice";
import {
  backendAt,
  defaultBackend,
  isPrivate,
  isSameBackend,
  isService,
  requestedBackend,
} from "../pulumi/backend-choice";
import { readRecord } from "../records/cluster-record";
import { programPlace, programPlan } from "../records/program-record";
import { readWarm } from "../records/warm-record";

/** Finds out from this machine's records which commands accept a cluster. Finding a program's cluster leaves such a record. */
export function advisedCluster(name: string): AdvisedCluster {
  const record = readRecord(name);
  if (record === undefined)
    return (programPlace(name) ?? programPlan(name)) === undefined
      ? { name, kind: "lasting" }
      : programCluster(name);
  // A later `up` can take over the cluster of `up --keep -- CMD`.
  const isOfTest = record.ownership.owner !== undefined && record.given === undefined;
  if (isOfTest || readWarm(name) !== undefined) return { name, kind: "temporary" };
  const own = record.backend === undefined ? undefined : backendAt(record.backend);
  const isSelected = own === undefined || isSameBackend(own, requestedBackend() ?? own);
  return { name, kind: "lasting", backend: isSelected ? undefined : own };
}

/** Describes a cluster that is known to belong to a Pulumi program. */
export function programCluster(name: string): ProgramCluster {
  const place = programPlace(name);
  if (place === undefined) return { name, kind: "program" };
  const isInside = `${process.cwd()}${path.sep}`.startsWith(`${place.folder}${path.sep}`);
  const url = place.backend === undefined ? undefined : backendAt(place.backend);
  // The user's login leads to Pulumi Cloud, but only a variable of the first shell may have led to a folder or a bucket.
  const isSelected = url === undefined || isService(url) || isSameBackend(url, defaultBackend());
  return {
    name,
    kind: "program",
    pulumi: place.usesLauncher === true || (url !== undefined && isPrivate(url)) ? typedPulumi() : undefined,
    stack: place.stack,
    folder: isInside ? undefined : place.folder,
    backend: isSelected ? undefined : url,
  };
}
