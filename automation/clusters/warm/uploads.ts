// The plan contains only the names of a cluster's secrets and user files. Their contents are read back from the
// containers, so that no secret, or even its hash, has to be stored for a warm cluster.
import { archiveOfEntries } from "../../../core/engine/archives";
import { fileText } from "../../../core/engine/container-log";
import { contentsOf } from "../../../core/plan/contents";
import type { PreparedCluster } from "../../../core/model/cluster-change";
import type { ClusterPlan, ContainerPlan, UploadPlan } from "../../../core/model/plan";
import { readContents } from "../../../core/system/secrets";
import { privateEnvFile } from "../../../core/model/node-paths";
import { privateVariables } from "../../../core/model/spec/private-values";

/** Whether the containers have the same secrets and files that a new cluster would get now. */
export async function hasCurrentContents({ spec, plan }: PreparedCluster): Promise<boolean> {
  const { secrets, files } = readContents(contentsOf(spec));
  const checks = plan.containers.flatMap(({ name, uploads }) =>
    uploads.map(async (upload) => {
      // A warm cluster keeps what was generated for it.
      if ("content" in upload || "generated" in upload) return true;
      const wanted = "secret" in upload ? secrets[upload.secret] : files[upload.file];
      return (await fileText(name, upload.path).catch(() => undefined)) === wanted;
    }),
  );
  return (await Promise.all(checks)).every(Boolean);
}

/**
 * Returns a tar archive of each container's uploaded files, by container name. Call this while the containers
 * still exist.
 */
export async function uploadArchives({ containers }: ClusterPlan): Promise<Map<string, Buffer>> {
  const withUploads = containers.filter(({ uploads }) => uploads.length > 0);
  return new Map(
    await Promise.all(withUploads.map(async (one) => [one.name, await archiveOf(one)] as const)),
  );
}

/** Returns each container's secret variables as `NAME=value`, by container name. Call this while they still exist. */
export async function readSecretVariables({ containers }: ClusterPlan): Promise<Map<string, string[]>> {
  const of = async ({ name, secretEnv = {}, privateEnv }: ContainerPlan): Promise<string[]> => [
    ...(await Promise.all(
      Object.entries(secretEnv).map(async ([variable, file]) => `${variable}=${await fileText(name, file)}`),
    )),
    ...(privateEnv === undefined ? [] : privateVariables(await fileText(name, privateEnvFile))),
  ];
  return new Map(await Promise.all(containers.map(async (one) => [one.name, await of(one)] as const)));
}

async function archiveOf({ name, uploads }: ContainerPlan): Promise<Buffer> {
  const files = [];
  for (const upload of uploads) {
    const mode = "executable" in upload ? 0o755 : 0o644;
    files.push({ path: upload.path.slice(1), mode, content: await contentOf(name, upload) });
  }
  return archiveOfEntries(files);
}

async function contentOf(container: string, upload: UploadPlan): Promise<Buffer> {
  if ("content" in upload) return Buffer.from(upload.content, upload.base64 === true ? "base64" : "utf8");
  return Buffer.from(await fileText(container, upload.path));
}
