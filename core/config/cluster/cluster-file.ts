// Impure.
import { posix, win32 } from "node:path";
import { withBuild } from "../axes/axis-builds";
import { buildCluster, checkCluster } from "./cluster";
import { withComposeFile } from "../compose/expand";
import type { WithCompose } from "../compose/request";
import { composeOnDisk } from "../compose/run";
import { type Fault, show, viewAt } from "../../validation/fault";
import { clusterFileSchema, clusterFrame } from "../files/file-schema";
import { noEffectReason } from "../axes/axes-without-effect";
import { type NamedCluster, secretsIn } from "../files/named-cluster";
import { withCoercedValues } from "../../validation/coercion";
import { checkSchema } from "../../validation/schema-check";
import { nearestName } from "../../validation/name";
import { imageUses, unversionedImageFaults } from "./shared-images";
import { refusals } from "../compatibility/review";
import { ConfigError } from "../../validation/problem";
import { readSource } from "../yaml/source";
import type { ClusterSpec } from "../../model/spec/spec";
import { isMapping, valueAt } from "../../base/json";
import type { ClusterOverrides } from "../../model/spec/cluster-overrides";
import { wrongKind } from "../files/wrong-kind";
import { upgradeTarget } from "../matrix/upgrade";

/** The inputs for parsing a cluster file that do not come from the file itself. */
export interface ClusterFileOptions extends WithCompose {
  /** The default cluster name. Any text is converted to a valid name. */
  readonly defaultName: string;
  /** The absolute path of the file that `defaultName` is derived from. */
  readonly nameFrom?: string;
  /** Values from the command line, which override those in the file. */
  readonly overrides?: ClusterOverrides | undefined;
  /** The stack's config that the text was made from, which has its secrets. */
  readonly named?: NamedCluster;
}

/** Parses a `kind: Cluster` file. Throws a ConfigError that lists every problem. */
export function parseCluster(
  text: string,
  file: string,
  { defaultName, nameFrom, overrides = {}, named, compose = composeOnDisk(file) }: ClusterFileOptions,
): ClusterSpec {
  const typed = readSource(text, file);
  const own = withCoercedValues(typed, clusterFileSchema);
  const other = wrongKind(own, "Cluster");
  if (other !== undefined) throw new ConfigError(own.problems([other]));

  const { source, cluster } = withComposeFile(own, viewAt(own, ["cluster"]), compose);
  const frame = checkSchema(clusterFrame, source, clusterFileSchema);
  const faults = [...source.faults, ...frame.faults];
  const written = cluster();
  if (!isMapping(written.value)) throw new ConfigError(source.problems(faults));
  const view = viewAt(written, [], overridden(written.value, overrides));

  const { input, faults: wrong, missing } = checkCluster(view, clusterFileSchema);
  const all = [
    ...faults,
    ...wrong,
    ...missing,
    ...conflictingNameFaults(source.value),
    ...ineffectiveOverrides(view.value, overrides),
  ];
  if (all.length > 0 || input === undefined) throw new ConfigError(source.problems(all));
  const given = overrides.name ?? frame.output?.name ?? input.name;
  const name = given ?? nearestName(defaultName);
  const spec = written.complete(buildCluster(input, name, secretsIn(view.value, named)));
  const refused = [...unversionedImageFaults(imageUses(input, view)), ...refusals(spec, view)];
  if (refused.length > 0) throw new ConfigError(source.problems(refused));
  return given === undefined && nameFrom !== undefined ? { ...spec, nameFrom } : spec;
}

/** Returns a file's name without its folder and extension: `examples/small.yaml` -> `small`. */
export function stemOf(file: string): string {
  const base = posix.basename(win32.basename(file));
  return base.replace(/\.[A-Za-z]+$/, "");
}

function overridden(cluster: unknown, { version, isUpgrade, build, image, name }: ClusterOverrides): unknown {
  if (build !== undefined) return overridden(upgradeTarget(cluster, build), { name });
  const set: readonly [readonly string[], string | undefined][] = [
    [["mesos", "version"], version],
    [["mesos", "image"], image],
    [["name"], name],
  ];
  return set.reduce(
    (value, [path, wanted]) => (wanted === undefined ? value : withBuild(value, path, wanted)),
    isUpgrade === true && version !== undefined ? upgradeTarget(cluster, version) : cluster,
  );
}

/** Reports a version or image override that would have no effect. */
function ineffectiveOverrides(cluster: unknown, { version, image }: ClusterOverrides): Fault[] {
  return Object.entries({ version, image }).flatMap(([key, wanted]): Fault[] => {
    const why = wanted === undefined ? undefined : noEffectReason(cluster, ["mesos", key]);
    if (why === undefined) return [];
    const message = `the ${key} ${show(wanted)} from the command line would change nothing: ${why}`;
    const remedy = `remove these, or give no ${key} on the command line`;
    return [{ path: ["cluster", "masters", key], at: "value", message, remedy }];
  });
}

function conflictingNameFaults(document: unknown): Fault[] {
  const outer = valueAt(document, ["name"]);
  const inner = valueAt(document, ["cluster", "name"]);
  if (outer === undefined || inner === undefined || outer === inner) return [];
  const message = `the cluster is named ${show(outer)} at the top of the file and ${show(inner)} here`;
  return [{ path: ["cluster", "name"], at: "value", message, remedy: "keep one of the two names" }];
}
