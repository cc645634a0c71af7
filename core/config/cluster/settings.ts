// Impure.
import { buildCluster, checkCluster } from "./cluster";
import { clusterSchema } from "./cluster-schema";
import { refusals } from "../compatibility/review";
import { withComposeFile } from "../compose/expand";
import { composeOnDisk } from "../compose/run";
import { isMapping, valueAt } from "../../base/json";
import { formatPath, type Fault, type Path } from "../../validation/fault";
import { ConfigError } from "../../validation/problem";
import { imageUses, unversionedImageFaults } from "./shared-images";
import type { ClusterSpec } from "../../model/spec/spec";
import { mayBeEncrypted, withoutEncrypted } from "../stack/encrypted-values";
import { readSource } from "../yaml/source";

/** The cluster settings that a Pulumi program passes in, with every Pulumi input resolved. */
export interface Settings {
  readonly value: unknown;
  /** Paths of the values that Pulumi marks as secret. */
  readonly secrets: readonly Path[];
  /** The name that error messages use for the settings, instead of a file name. */
  readonly shown: string;
  /** The file that the settings were read from. Relative paths start at its folder, or else at the working directory. */
  readonly file?: string | undefined;
  /** The cluster name to use if the settings do not specify one. */
  readonly defaultName: string;
}

/** Validates settings by the same rules as a cluster file. Throws a ConfigError that lists every problem. */
export function parseSettings(
  { value, secrets, shown, file = "settings", defaultName }: Settings,
  compose = composeOnDisk(file),
): ClusterSpec {
  // Remove the secrets before parsing, so that no error message can quote a secret.
  const own = readSource(JSON.stringify(withoutEncrypted(value, secrets), null, 2), shown);
  const { source, cluster } = withComposeFile(own, own, compose);
  // Omit line numbers, because the JSON text was generated from the settings and the user never sees it.
  const refuse = (faults: readonly Fault[]): ConfigError =>
    new ConfigError(
      source
        .problems(faults)
        .map((one) =>
          one.place.file === shown ? { ...one, place: { file: shown, line: 0, column: 0 } } : one,
        ),
    );
  const exposed = secrets.filter((path) => !mayBeEncrypted(path)).map(exposedSecret);
  if (exposed.length > 0) throw refuse(exposed);
  const view = cluster();
  const { input, faults, missing } = checkCluster(view, clusterSchema);
  if (input === undefined || source.faults.length > 0)
    throw refuse([...source.faults, ...faults, ...missing]);
  const clear = new Map(secrets.map((path) => [formatPath(path), String(valueAt(value, path))]));
  const spec = view.complete(
    buildCluster(input, input.name ?? defaultName, (path) => clear.get(formatPath(path))),
  );
  const refused = [...unversionedImageFaults(imageUses(input, view)), ...refusals(spec, view)];
  if (refused.length > 0) throw refuse(refused);
  return spec;
}

/** Programs copy and change specs, so only the shape can identify one. In settings, a duration is text. */
export function isClusterSpec(cluster: unknown): cluster is ClusterSpec {
  return (
    isMapping(cluster) &&
    typeof cluster.readyTimeout === "number" &&
    !("mesos" in cluster) &&
    ["target", "zookeeper", "masters", "flags"].every((key) => isMapping(cluster[key]))
  );
}

function exposedSecret(path: Path): Fault {
  return {
    path,
    at: "value",
    message: "this is a Pulumi secret, but the state and docker inspect would show it in clear text",
    remedy:
      "give it as a plain value, as config.require does; use secrets only for flags, the env of masters, agents and apps, a container's environment, a registry's password and a host's privateKey",
  };
}
