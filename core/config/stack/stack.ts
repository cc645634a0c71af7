// Impure.
import { buildCluster, checkCluster } from "../cluster/cluster";
import { clusterSchema } from "../cluster/cluster-schema";
import { withComposeFile } from "../compose/expand";
import type { WithCompose } from "../compose/request";
import { composeOnDisk } from "../compose/run";
import { type Fault, formatPath, type Path, type View, viewAt } from "../../validation/fault";
import { nearestName } from "../../validation/name";
import { imageUses, unversionedImageFaults } from "../cluster/shared-images";
import { refusals } from "../compatibility/review";
import { ConfigError } from "../../validation/problem";
import {
  mayBeEncrypted,
  encryptedInProject,
  encryptedValueFaults,
  encryptedPaths,
  STILL_ENCRYPTED,
  withoutEncrypted,
} from "./encrypted-values";
import { hasOwnValue, inheritedValue, type ProjectFile, type WrittenValue } from "./project-config";
import { readSource, type YamlSource } from "../yaml/source";
import type { ClusterSpec } from "../../model/spec/spec";
import { noCluster, noProjectCluster, stackKeys, strayKeys } from "./stack-keys";
import { isMapping, parseJson, valueAt } from "../../base/json";

/** The inputs for parsing a stack's config file that do not come from the file itself. */
export interface StackOptions extends WithCompose {
  /** The config key that holds the cluster: `mesos-matrix:cluster`. */
  readonly key: string;
  /**
   * The cluster config as Pulumi supplies it at run time, with secrets decrypted. If omitted, the spec contains a
   * placeholder for each encrypted value.
   */
  readonly decrypted?: unknown;
  /** The default cluster name, derived from the stack name. */
  readonly name: string;
  /** Reads the stack's Pulumi.yaml. It is called only if the stack has no cluster of its own. */
  readonly project?: (() => ProjectFile | undefined) | undefined;
}

/**
 * Parses a `Pulumi.<stack>.yaml`. Throws a ConfigError that lists every problem with its position in the
 * file.
 */
export function parseStackConfig(text: string, file: string, options: StackOptions): ClusterSpec {
  const { key } = options;
  const own = readSource(text, file);
  const inherited = inheritedCluster(own, file, options);
  if (inherited === undefined) {
    const keys = stackKeys(own.value, key);
    return parseClusterAt(
      { file, source: own, path: ["config", keys.cluster] },
      keys.faults,
      options,
      (written) => (keys.cluster === key ? [noCluster(own.value, key, written)] : []),
    );
  }
  const strays = [...own.faults, ...strayKeys(own.value, key)];
  if (strays.length > 0) throw new ConfigError(own.problems(strays, 1));
  const { source, path } = inherited;
  const encrypted = encryptedPaths(valueAt(source.value, path), path).map((at) =>
    encryptedInProject(at, key),
  );
  if (encrypted.length > 0) throw new ConfigError(source.problems(encrypted, 1));
  return parseClusterAt(inherited, [], options, (written) => [noProjectCluster(path, written)]);
}

/** Finds the cluster that a stack gets from its project. Returns undefined if it has its own, or the project has none. */
export function inheritedCluster(
  { value }: YamlSource,
  file: string,
  { key, project }: Pick<StackOptions, "key" | "project">,
): WrittenValue | undefined {
  const found = hasOwnValue(value, key) ? undefined : project?.();
  return found && inheritedValue({ file, value }, key, found);
}

/** @param absent explains why the value is not a cluster */
function parseClusterAt(
  { file, source: own, path: place }: WrittenValue,
  keyFaults: readonly Fault[],
  { key, decrypted, name, compose = composeOnDisk(file) }: StackOptions,
  absent: (written: unknown) => Fault[],
): ClusterSpec {
  const cluster = withJsonParsed(viewAt(own, place), file);
  const faults = [...keyFaults, ...cluster.faults];
  const written = cluster.value;
  if (!isMapping(written))
    throw new ConfigError(own.problems([...own.faults, ...faults, ...absent(written)], 1));
  const sealed = encryptedPaths(written);
  faults.push(...sealed.flatMap((path) => encryptedValueFaults(path, key, decrypted)));
  const open = viewAt(cluster, [], withoutEncrypted(written, sealed));
  const { source, cluster: expand } = withComposeFile(own, open, compose);
  const view = expand();
  const { input, faults: wrong, missing } = checkCluster(view, clusterSchema);
  faults.push(...source.faults, ...wrong, ...(sealed.every(mayBeEncrypted) ? missing : []));
  if (faults.length > 0 || input === undefined) throw new ConfigError(source.problems(faults, 1));

  const clear = (path: Path): unknown =>
    decrypted === undefined ? STILL_ENCRYPTED : valueAt(decrypted, path);
  const secrets = new Map(sealed.map((path) => [formatPath(path), clear(path)]));
  const built = buildCluster(input, input.name ?? nearestName(name), (path) => {
    const secret = secrets.get(formatPath(path));
    return typeof secret === "string" ? secret : undefined;
  });
  const spec = view.complete(built);
  const refused = [...unversionedImageFaults(imageUses(input, view)), ...refusals(spec, view)];
  if (refused.length > 0) throw new ConfigError(source.problems(refused, 1));
  return spec;
}

/**
 * Reads a cluster that is given as JSON text, as `pulumi config set` and the `config-map` of pulumi/actions write it.
 * Any other value is returned as it is.
 */
export function withJsonParsed(cluster: View, file: string): View & { readonly faults: readonly Fault[] } {
  const { value: text } = cluster;
  if (typeof text !== "string" || !isMapping(parseJson(text))) return { ...cluster, faults: [] };
  // Our reader also finds duplicate keys, and knows that the number 1.1 was typed as 1.10.
  const json = readSource(text, file);
  return {
    ...viewAt(cluster, [], json.value),
    textAt: (path) => json.textAt(path),
    faults: json.faults.map((fault) => ({ ...fault, path: cluster.toDocument(fault.path) })),
  };
}
