// A plan names its secrets and files, but does not have their contents. Giving an earlier content another name turns its
// change into a difference between two plans, which then goes through the same rules as any other.
import { withRenamedSecrets } from "../../plan/containers/app-secrets";
import { logicalName } from "../../model/logical-names";
import type { ClusterPlan, ContainerPlan, UploadPlan } from "../../model/plan";
import type { Snapshot } from "../../model/cluster-change";

/** A cluster's resources in its stack, and the contents to compare them with. */
export interface InStack {
  /** Undefined if the stack has neither containers nor volumes. */
  readonly snapshot?: Snapshot | undefined;
  /** The present secrets and files, by the names that a plan uses for them. */
  readonly contents: Readonly<Record<string, string>>;
}

const earlier = "earlier ";

/** Renames the secrets and files whose contents differ in the stack. */
export function withStoredContents(plan: ClusterPlan, { snapshot, contents }: InStack): ClusterPlan {
  if (snapshot === undefined) return plan;
  const differs = (name: string, stored: string | undefined): boolean =>
    stored !== undefined && contents[name] !== undefined && stored !== contents[name];
  const containers = plan.containers.map((container) => {
    const stored = snapshot.containers.get(logicalName(plan, container));
    return withEarlierUploads(container, (name, path) => differs(name, stored?.uploads.get(path)));
  });
  const apps = plan.apps.map((app) =>
    withRenamedSecrets(app, (name) =>
      differs(name, snapshot.appSecrets.get(name)) ? `${name} (earlier)` : name,
    ),
  );
  return { ...plan, containers, apps };
}

export function withEarlierUploads(
  container: ContainerPlan,
  hasChanged: (name: string, path: string) => boolean,
): ContainerPlan {
  const uploads = container.uploads.map((upload): UploadPlan => {
    const name = "file" in upload ? upload.file : "secret" in upload ? upload.secret : undefined;
    const { path } = upload;
    return name !== undefined && hasChanged(name, path) ? { path, file: earlier + name } : upload;
  });
  return { ...container, uploads };
}

/** Returns the name of the secret or file of which an upload has an earlier content. */
export function outdatedSource(upload: UploadPlan): string | undefined {
  return "file" in upload && upload.file.startsWith(earlier) ? upload.file.slice(earlier.length) : undefined;
}
