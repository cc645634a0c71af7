import * as path from "node:path";
import type { AnyImageSource } from "../../core/config/images/image-source";
import { hasPrivateValue } from "../../core/model/spec/private-values";
import type { ClusterSpec, MountSpec, TestSpec } from "../../core/model/spec/spec";
import {
  getsTextCredentials,
  hasSecretsInBase64,
  readsTextCredentials,
} from "../../core/mesos/flags/credentials";
import { credentialsIn } from "../../core/mesos/flags/flag-files";
import { type Content, contentsOf, secretVariables } from "../../core/plan/contents";
import { isUrl } from "./side";
import { sectionOf } from "../../core/model/logical-names";

/** One use of a local file, a folder or a secret, whose contents are not part of the spec. */
export interface FileUse {
  /** Identifies the use on both sides of a preview. For an upload, this is the name that the plan gives it. */
  readonly id: string;
  /** The config section, such as `agents[0]`. */
  readonly owner: string;
  /** The config key, such as `agents[0].mounts`. */
  readonly key: string;
  readonly kind: "upload" | "mount" | "image";
  /** Set if the path has a value from the shell or an env file, and so must not be printed. */
  readonly isPrivate?: true;
  /** Set if the contents are converted to a format that depends on the version of Mesos. */
  readonly format?: string;
  /** For credentials in a variable, whether this Mesos reads lines of text, which mesos-matrix 0.8 did not convert. */
  readonly readsText?: boolean;
  /** The path, or the description of a secret that is not in a file. The description must never be printed. */
  readonly source: { readonly path: string } | { readonly secret: string };
}

/** Lists the flag files, secrets, mounts and image sources of a cluster. */
export function usesOfCluster(spec: ClusterSpec): FileUse[] {
  const { masters, agents, zookeeper, marathon, mesosDns, loadBalancer } = spec;
  const nodes = [
    ["masters", masters] as const,
    ...agents.map((group, g) => [`agents[${g}]`, group] as const),
  ];
  const services = Object.entries({ zookeeper, marathon, mesosDns, loadBalancer });
  return [
    ...contentsOf(spec).map(uploadUse),
    // On other targets, a mount's source is a path on the hosts.
    ...(spec.target.kind === "local" ? nodes.flatMap(([owner, { mounts }]) => mountUses(owner, mounts)) : []),
    ...nodes.flatMap(([owner, { image, twin }]) => [
      ...imageUses(owner, "image", image),
      ...imageUses(owner, "twin", twin?.image),
    ]),
    ...(spec.containers ?? []).flatMap(({ name, image, mounts, copies, ...rest }) =>
      [
        ...imageUses(sectionOf(name), "image", image),
        ...(spec.target.kind === "local" ? mountUses(sectionOf(name), mounts, "volumes") : []),
        ...mountUses(sectionOf(name), copies, "volumes").map((use) => ({ ...use, kind: "image" as const })),
      ].map((use) =>
        "path" in use.source && hasPrivateValue(use.source.path, rest)
          ? { ...use, isPrivate: true as const }
          : use,
      ),
    ),
    ...services.flatMap(([owner, service]) => imageUses(owner, "image", service?.image)),
  ];
}

export function usesOfTest({ env, mounts, image }: TestSpec): FileUse[] {
  const built = typeof image === "object" ? imageUses("test", "image", image) : [];
  return [...built, ...secretVariables(env, "test").map(uploadUse), ...mountUses("test", mounts)];
}

function uploadUse(content: Content): FileUse {
  const { name, source } = content;
  const from = "secret" in source ? source.secret : source;
  return {
    id: name,
    owner: /^(?:containers\.)?[^.]*/.exec(name)?.[0] ?? "",
    key: name,
    kind: "upload",
    ...(content.kind === "mesos-flag" && credentialsIn(content.flag) !== undefined
      ? {
          format: credentialsFormat(content.version),
          ...(content.isVariable && { readsText: readsTextCredentials(content.version) }),
        }
      : {}),
    source: "file" in from ? { path: from.file } : { secret: JSON.stringify(from) },
  };
}

function credentialsFormat(version: string): string {
  return `${getsTextCredentials(version) ? "text" : "JSON"}${hasSecretsInBase64(version) ? " or base64" : ""}`;
}

function mountUses(owner: string, mounts: readonly MountSpec[] = [], field = "mounts"): FileUse[] {
  const key = `${owner}.${field}`;
  return mounts.map(({ source, target }) => ({
    id: `${key} ${target}`,
    owner,
    key,
    kind: "mount",
    source: { path: source },
  }));
}

function imageUses(owner: string, role: string, image: AnyImageSource | undefined): FileUse[] {
  const {
    file,
    context,
    folder,
    key,
    inline,
    dockerfile = "Dockerfile",
  } = (image ?? {}) as Record<string, string | undefined>;
  // The Dockerfile is listed separately, because it may be a link, or be outside the context.
  const recipe = context === undefined || inline !== undefined ? undefined : path.join(context, dockerfile);
  return Object.entries({ file, context, folder, key, recipe }).flatMap(([field, value]): FileUse[] =>
    value === undefined || isUrl(value)
      ? []
      : [
          {
            id: `${owner}.${role}.${field}`,
            owner,
            key: `${owner}.image`,
            kind: "image",
            source: { path: value },
          },
        ],
  );
}
