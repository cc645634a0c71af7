import { readsTextCredentials, parseCredentials } from "../../core/mesos/flags/credentials";
import { credentialsIn } from "../../core/mesos/flags/flag-files";
import { same } from "../../core/plan/changes/same";
import { flagFilePath, flagFiles } from "../../core/plan/containers/user-flags";
import { logicalName } from "../../core/plan/logical-names";
import type { PreparedCluster } from "../../core/plan/prepared-cluster";
import { readRemains } from "../../core/inventory/deployed";

type Texts = Readonly<Record<string, string>>;

/**
 * Returns the user's credentials files that the running program's containers have in plain text, as earlier
 * mesos-matrix releases wrote them. Writing the same credentials as JSON would replace those containers.
 */
export async function earlierCredentials({ spec, plan }: PreparedCluster, secrets: Texts): Promise<Texts> {
  const files = flagFiles(spec).filter(
    ({ flag, version }) => credentialsIn(flag) !== undefined && readsTextCredentials(version),
  );
  const remains = files.length === 0 ? undefined : await readRemains(plan.cluster);
  return Object.fromEntries(
    files.flatMap(({ name, flag }) => {
      const wanted = parseCredentials(secrets[name] ?? "");
      const stored = plan.containers
        .filter(({ uploads }) => uploads.some((upload) => "secret" in upload && upload.secret === name))
        .flatMap(
          (one) => remains?.containers.get(logicalName(plan, one))?.uploads.get(flagFilePath(flag)) ?? [],
        )
        .find((text) => same(parseCredentials(text), wanted));
      return stored === undefined ? [] : [[name, stored]];
    }),
  );
}
