// Pure.
import { CredentialsError, parseCredentials, readsCredentials } from "../mesos/flags/credentials";
import { credentialsIn } from "../mesos/flags/flag-files";
import { same } from "../base/same";
import { flagFiles } from "../plan/containers/user-flags";
import { logicalName } from "../model/logical-names";
import type { PreparedCluster, Snapshot } from "../model/cluster-change";

type Texts = Readonly<Record<string, string>>;

/**
 * Returns the user's credentials files that the running program's containers have in another form than we write now.
 * Earlier mesos-matrix releases wrote a flag's file in plain text, and a variable's as the user gave it. Rewriting the
 * same credentials would replace those containers, so a file stays for as long as its version of Mesos reads it.
 * @param snapshot the containers in the stack's state
 */
export function earlierCredentials(
  { spec, plan }: Pick<PreparedCluster, "spec" | "plan">,
  secrets: Texts,
  snapshot: Pick<Snapshot, "containers"> | undefined,
): Texts {
  const files = flagFiles(spec).flatMap((file) => {
    const count = credentialsIn(file.flag);
    return count === undefined ? [] : [{ ...file, count }];
  });
  return Object.fromEntries(
    files.flatMap(({ name, path, version, count }) => {
      const stored = plan.containers
        .filter(({ uploads }) => uploads.some((upload) => "secret" in upload && upload.secret === name))
        .flatMap((one) => snapshot?.containers.get(logicalName(plan, one))?.uploads.get(path) ?? [])
        .find((text) => readsCredentials(version, count, text) && haveSameLogins(text, secrets[name] ?? ""));
      return stored === undefined ? [] : [[name, stored]];
    }),
  );
}

function haveSameLogins(stored: string, wanted: string): boolean {
  try {
    return same(parseCredentials(stored), parseCredentials(wanted));
  } catch (error) {
    // Credentials without a secret are never rewritten.
    if (error instanceof CredentialsError) return false;
    throw error;
  }
}
