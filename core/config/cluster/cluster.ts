import type { z } from "zod";
import { defaultZookeeperPath } from "../../model/spec/zookeeper-path";
import { defaultSource } from "../../mesos/images/availability";
import { isVendor } from "../../mesos/images/images";
import { defaultZookeeper } from "../../mesos/services/zookeeper";
import { findVersion, twinOf } from "../../mesos/versions";
import { type ClusterInput, clusterSchema } from "./cluster-schema";
import { attributesIn } from "../fields/attributes";
import { libraryFor } from "../fields/libmesos";
import { buildMounts } from "../fields/mounts";
import { parseDuration } from "../../validation/duration";
import { type Fault, type Path, type View, viewAt } from "../../validation/fault";
import { checkFlags, type FlagCheckOptions } from "../flags/flag-check";
import { buildImage, serviceImage } from "../images/image-source";
import { withCoercedValues } from "../../validation/coercion";
import { inexactTexts } from "../../model/spec/app-values";
import { checkSchema } from "../../validation/schema-check";
import { checkMarathonFlags } from "../services/marathon-flags";
import { commonVersionPath } from "../fields/mesos-commit";
import { buildRegistry } from "../images/registry";
import type { AgentGroupSpec, ClusterSpec, ImageSource, MastersSpec } from "../../model/spec/spec";
import { buildServices, serviceFaults, serviceVersionsMissing } from "../services/service-specs";
import { buildEnv, buildFlags } from "../flags/spec-values";
import { buildTarget, targetFaults } from "../targets/target";
import { unlistedVersionFaults } from "../fields/unlisted-versions";
import { withoutTagPrefixes } from "../fields/version-tags";
import { isMapping, valueAt } from "../../base/json";
import { containerFaults } from "../containers/container-rules";
import { emptyVariables } from "../../model/spec/container-variables";
import { buildContainers } from "../containers/containers";
import { sum } from "../../base/collections";
import { ZOOKEEPER_IMAGES } from "../services/service-rules";

const READY_TIMEOUT = 120;
/** Clusters with Marathon need a longer readiness timeout. On a busy machine, two instances took 113 s to start. */
const READY_TIMEOUT_WITH_MARATHON = 300;

/** The result of validating a cluster. */
export interface ClusterCheck {
  /** The validated input, or undefined if there are faults. */
  readonly input: ClusterInput | undefined;
  readonly faults: readonly Fault[];
  /**
   * Errors for required values that are missing. They are reported only if there are no other errors, because the user
   * may have set the values in a section that failed validation.
   */
  readonly missing: readonly Fault[];
}

/** Looks up the decrypted secret at a path in the cluster config. Decrypted secrets are only available at run time. */
export type SecretAt = (path: Path) => string | undefined;

/** Validates a raw cluster config. `home` is the schema of the document that contains the config. */
export function checkCluster(written: View, home: z.ZodType, options: FlagCheckOptions = {}): ClusterCheck {
  const view = withCoercedValues(withoutTagPrefixes(written), clusterSchema);
  const { output, faults: schemaFaults } = checkSchema(clusterSchema, view, home);
  const faults = [
    ...schemaFaults,
    ...unlistedVersionFaults(view),
    ...checkFlags(view, options),
    ...checkMarathonFlags(view),
    ...serviceFaults(view),
    ...containerFaults(view),
    ...inexactTexts(viewAt(view, ["apps"])),
    ...targetFaults(view),
  ];
  const missing = [...versionsMissing(view), ...serviceVersionsMissing(view)];
  return { input: faults.length + missing.length === 0 ? output : undefined, faults, missing };
}

function imageOf(
  written: Parameters<typeof buildImage>[0] | undefined,
  version: string,
  commit: string | undefined,
): ImageSource {
  if (written !== undefined) return buildImage(written, commit ?? version);
  const kind = defaultSource(version);
  const isDefault = isVendor(kind) || (kind === "apache" && findVersion(version)?.kind === "candidate");
  return isDefault ? { kind, usual: true } : buildImage(kind, commit ?? version);
}

/**
 * Returns a fallback image to try if the same Mesos commit is also tagged with another version. This applies only if
 * the user's image source contains the `{version}` placeholder.
 */
function twinImage(
  written: Parameters<typeof buildImage>[0] | undefined,
  version: string,
): Pick<MastersSpec, "twin"> {
  const twin = twinOf(version);
  if (twin === undefined || written === undefined || !JSON.stringify(written).includes("{version}"))
    return {};
  return { twin: { version: twin, image: buildImage(written, twin) } };
}

/** Builds the spec of a validated cluster, filling in defaults. */
export function buildCluster(
  input: ClusterInput,
  name: string,
  secretAt: SecretAt = () => undefined,
): ClusterSpec {
  const mesos: Exclude<typeof input.mesos, string | undefined> =
    typeof input.mesos === "string" ? { version: input.mesos } : (input.mesos ?? {});
  const role = ({ version, image, flags, env, mounts }: RoleInput, path: Path): Role => {
    const known = version ?? mesos.version ?? mesos.base ?? "";
    const commit = version === undefined ? mesos.commit : undefined;
    return {
      version: known,
      commit,
      image: imageOf(image ?? mesos.image, known, commit),
      ...(commit === undefined ? twinImage(image ?? mesos.image, known) : {}),
      flags: buildFlags(flags, (key) => secretAt([...path, "flags", key])),
      env: buildEnv(env, (key) => secretAt([...path, "env", key])),
      ...buildMounts(mounts),
    };
  };
  const masters: MastersSpec = {
    count: input.masters?.count ?? 1,
    ...role(input.masters ?? {}, ["masters"]),
  };
  const agents = (input.agents ?? [{}]).map((group, i): AgentGroupSpec => ({
    count: group.count ?? 1,
    // Merge `containerizers` into the group's flags. It is a Mesos flag, but it has a separate config key because it
    // also affects how the agent's container is created.
    ...role(
      group.containerizers === undefined
        ? group
        : { ...group, flags: { containerizers: group.containerizers, ...group.flags } },
      ["agents", i],
    ),
    resources: typeof group.resources === "object" ? JSON.stringify(group.resources) : group.resources,
    ...(group.java === undefined || group.java === false ? {} : { java: group.java }),
    ...(group.install === undefined ? {} : { install: group.install }),
    attributes:
      typeof group.attributes === "string" ? attributesIn(group.attributes) : (group.attributes ?? {}),
  }));
  const zookeeper: Exclude<typeof input.zookeeper, string | undefined> =
    typeof input.zookeeper === "string" ? { version: input.zookeeper } : (input.zookeeper ?? {});
  const servers = zookeeper.count ?? 1;
  const { libmesos = false } = input;
  return {
    name,
    // By default, create as many machines as there are agents, masters or ZooKeeper servers, whichever is largest.
    target: buildTarget(
      input.target,
      Math.max(servers, masters.count, sum(agents.map(({ count }) => count))),
    ),
    registry: buildRegistry(input.registry, secretAt(["registry", "password"])),
    zookeeper: {
      count: servers,
      version: zookeeper.version,
      ...((zookeeper.path ?? defaultZookeeperPath) === defaultZookeeperPath ? {} : { path: zookeeper.path }),
      image: serviceImage(zookeeper.image, zookeeper.version ?? defaultZookeeper, ZOOKEEPER_IMAGES),
    },
    masters,
    agents,
    ...(input.tls === true ? { tls: true } : {}),
    ...(input.authentication === true ? { authentication: true } : {}),
    ...(input.leaderAddress === undefined ? {} : { leaderAddress: input.leaderAddress }),
    ...(typeof libmesos === "string" ? { libmesos } : {}),
    ...(libmesos === true ? { libmesos: libraryFor(masters), libmesosFollowsMasters: true } : {}),
    ...buildServices(input, secretAt),
    ...buildContainers(input.containers, {
      version: masters.version,
      empty: emptyVariables(input),
      secretAt,
    }),
    flags: buildFlags(input.flags, (key) => secretAt(["flags", key])),
    timings: input.timings === "fast" ? "fast" : "default",
    allow: [...new Set(input.allow)],
    confirm: [...new Set(input.confirm)],
    readyTimeout:
      parseDuration(input.readyTimeout ?? "") ??
      (input.marathon === undefined ? READY_TIMEOUT : READY_TIMEOUT_WITH_MARATHON),
    ...(input.readyTask === true ? { readyTask: true } : {}),
    ttl: parseDuration(input.ttl ?? ""),
  };
}

type RoleInput = Pick<NonNullable<ClusterInput["masters"]>, "version" | "image" | "flags" | "env" | "mounts">;
type Role = Pick<MastersSpec, "version" | "commit" | "image" | "twin" | "flags" | "env" | "mounts">;

/**
 * Reports masters and agents that have no Mesos version. Works on the raw value, so that missing versions are found
 * even if the schema check fails.
 */
function versionsMissing(view: View): Fault[] {
  const cluster = view.value;
  if (!isMapping(cluster)) return [];
  const given = (path: Path): boolean => valueAt(cluster, path) !== undefined;
  const path = commonVersionPath(cluster);
  // If the config specifies a commit, the version comes from `mesos.base`, which is checked separately.
  if (given(path) || given(["mesos", "commit"])) return [];
  const groups = Array.isArray(cluster.agents) ? cluster.agents : [{}];
  const without = [
    ...(given(["masters", "version"]) ? [] : ["the masters"]),
    ...groups.flatMap((_, i) => (given(["agents", i, "version"]) ? [] : [`agents[${i}]`])).slice(0, 5),
  ];
  if (without.length === 0) return [];
  return [
    {
      path: view.toDocument(path),
      at: "value",
      kind: "missing",
      message: `no Mesos version is given for ${without.join(" and ")}`,
      remedy: `add ${path.at(-1) ?? ""}: "1.11.0"${path.length > 1 ? " below mesos:" : ""}`,
    },
  ];
}
