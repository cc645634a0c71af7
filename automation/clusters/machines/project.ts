import { PreconditionError } from "../../../core/base/errors";
import type { GcpTargetSpec } from "../../../core/model/spec/spec";
import { type GoogleApis, googleApis, googleFailure } from "../../../core/gcp/google-apis";
import { listGroups, stampAsKept } from "../../../core/gcp/stamped-resources";
import { readRecord } from "../../../core/records/cluster-record";
import { gcpHosts } from "../../../core/placement/gcp";
import type { CloudGroup } from "../../../core/gcp/stamp";

/**
 * Connects to a Google Cloud project. Pulumi's provider supplies the token, so that the credentials are those with which
 * we create machines.
 */
export async function openProject(project: string): Promise<GoogleApis> {
  const { inScratchProgram } = await import("../../../core/pulumi/stack.js");
  const { providerCredentials } = await import("../../../components/hosts/project/credentials.js");
  const { accessToken } = await inScratchProgram(() => providerCredentials());
  if (accessToken === "")
    throw new PreconditionError(
      "Pulumi's Google provider gave no access token\n  gcloud auth application-default login",
    );
  return googleApis(project, accessToken);
}

/**
 * Protects a run's machines from a `gc` that lacks this machine's records. It does nothing for other clusters.
 * @param name the pool, or a cluster on it
 * @returns a warning if it fails
 */
export async function keepInProject(name: string): Promise<string | undefined> {
  const pool = readRecord(name)?.hostsFrom ?? name;
  try {
    const found = await findPool(pool);
    if (found?.group !== undefined) await stampAsKept(found.google, found.group);
    return undefined;
  } catch (error) {
    const reason = googleFailure(error, readRecord(pool)?.project ?? "PROJECT");
    return `${pool} could not be marked as kept in Google Cloud, so a gc with another state folder may remove it: ${reason}`;
  }
}

/** Lists the keys of a pool's machines that Google has deleted. If Google cannot be asked, that is reported, and it is empty. */
export async function deletedMachines(
  pool: string,
  target: GcpTargetSpec,
  onProgress: (line: string) => void,
): Promise<string[]> {
  const { group } =
    (await findPool(pool).catch((error: unknown) =>
      onProgress(
        `the machines of ${pool} could not be listed: ${googleFailure(error, target.project ?? "PROJECT")}`,
      ),
    )) ?? {};
  return gcpHosts(target)
    .map(({ name }) => name)
    .filter((key) => group?.resources.every(({ name }) => name !== `${group.stamp.network}-${key}`));
}

async function findPool(
  name: string,
): Promise<{ google: GoogleApis; group: CloudGroup | undefined } | undefined> {
  const record = readRecord(name);
  if (record?.project === undefined) return undefined;
  const google = await openProject(record.project);
  const groups = await listGroups(google);
  return { google, group: groups.find((one) => one.name === name && one.stamp.run === record.ownership.run) };
}
