import { isAbsolute, join } from "node:path";
import { isAppSecret, mapVariables } from "../../model/spec/app-variables";
import type {
  AppSpec,
  ClusterSpec,
  ContainerSpec,
  EnvValue,
  FlagValue,
  JsonObject,
  MountSpec,
  TestSpec,
} from "../../model/spec/spec";

/**
 * Resolves a path that appears in a config file. It is taken relative to the config file's folder if it exists there,
 * and relative to the working directory otherwise.
 */
export type Locate = (path: string) => string;

/** Creates a path resolver for a config file in `folder`. It also expands a leading `~` to `home`. */
export function locatorFor(folder: string, exists: (path: string) => boolean, home: string): Locate {
  return (path) => {
    const near = join(folder, path);
    return path === "" || isAbsolute(path) || !exists(near) ? withHome(path, home) : near;
  };
}

/** Expands a leading `~`, as a shell and Compose do. */
export function withHome(path: string, home: string): string {
  return path === "~" || path.startsWith("~/") ? join(home, path.slice(1)) : path;
}

/** Resolves every file and folder path in a cluster spec. */
export function withLocatedFiles(spec: ClusterSpec, locate: Locate): ClusterSpec {
  const { registry, zookeeper, marathon, mesosDns, loadBalancer } = spec;
  const image = <T extends { readonly kind: string }>(source: T): T => locatedImage(source, locate);
  const container = <T extends Pick<ClusterSpec["masters"], "env" | "image" | "mounts">>(part: T): T => ({
    ...part,
    // Leave mount sources unchanged for a remote target, because they are paths on the remote hosts.
    ...(part.mounts === undefined || spec.target.kind !== "local"
      ? {}
      : { mounts: locatedMounts(part.mounts, locate) }),
    image: image(part.image),
    env: locatedValues(part.env, locate),
  });
  const node = <T extends ClusterSpec["masters"]>(part: T): T => ({
    ...container(part),
    ...(part.twin === undefined ? {} : { twin: { ...part.twin, image: image(part.twin.image) } }),
    flags: locatedValues(part.flags, locate),
  });
  const ofCompose = (part: ContainerSpec): ContainerSpec => ({
    ...part,
    ...(part.copies && { copies: locatedMounts(part.copies, locate) }),
    ...(part.files && { files: part.files.map((one) => ({ ...one, text: locatedValue(one.text, locate) })) }),
  });
  return {
    ...spec,
    flags: locatedValues(spec.flags, locate),
    masters: node(spec.masters),
    agents: spec.agents.map((group) => {
      const { resources } = group;
      const file = resources === undefined ? undefined : /^file:\/\/(.+)$/.exec(resources)?.[1];
      return { ...node(group), resources: file === undefined ? resources : `file://${locate(file)}` };
    }),
    ...(spec.containers === undefined ? {} : { containers: spec.containers.map(container).map(ofCompose) }),
    apps: spec.apps.map((app): AppSpec =>
      "definition" in app
        ? { definition: locatedSecrets(app.definition, locate) }
        : { file: locate(app.file) },
    ),
    zookeeper: zookeeper.image === undefined ? zookeeper : { ...zookeeper, image: image(zookeeper.image) },
    marathon:
      marathon === undefined
        ? undefined
        : {
            ...marathon,
            image: image(marathon.image),
            flags: locatedValues(marathon.flags, locate),
            env: locatedValues(marathon.env, locate),
          },
    mesosDns: mesosDns?.image === undefined ? mesosDns : { ...mesosDns, image: image(mesosDns.image) },
    loadBalancer:
      loadBalancer === undefined ? undefined : { ...loadBalancer, image: image(loadBalancer.image) },
    ...(registry?.login === undefined
      ? {}
      : {
          registry: {
            ...registry,
            login: { ...registry.login, password: locatedValue(registry.login.password, locate) },
          },
        }),
  };
}

/** Resolves the file paths in flags or variables. */
export function locatedValues<T extends FlagValue | EnvValue>(
  values: Readonly<Record<string, T>>,
  locate: Locate,
): Record<string, T> {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, locatedValue(value, locate)]),
  );
}

/** Resolves the paths of the secrets in an app or a group. */
export function locatedSecrets(definition: JsonObject, locate: Locate): JsonObject {
  return mapVariables(definition, ({ value }) => (isAppSecret(value) ? locatedValue(value, locate) : value));
}

/** Resolves the paths of a build that `test.upgrade` changes to. Returns the keys of the test that change. */
export function locatedUpgrade({ upgrade }: TestSpec, locate: Locate): Pick<TestSpec, "upgrade"> {
  if (upgrade?.build === undefined) return {};
  const { build } = upgrade;
  return { upgrade: { ...upgrade, build: { ...build, image: locatedImage(build.image, locate) } } };
}

/** Resolves the source path of each mount. */
export function locatedMounts(mounts: readonly MountSpec[], locate: Locate): MountSpec[] {
  return mounts.map((mount) => ({ ...mount, source: locate(mount.source) }));
}

function locatedValue<T extends FlagValue>(value: T, locate: Locate): T {
  return locatedFlag(value, locate) as T;
}

function locatedFlag(value: FlagValue, locate: Locate): FlagValue {
  if (typeof value === "string") return value;
  if ("file" in value) return { file: locate(value.file) };
  return "file" in value.secret ? { secret: { file: locate(value.secret.file) } } : value;
}

/** Resolves the paths in an image source. */
export function locatedImage<T extends { readonly kind: string }>(source: T, locate: Locate): T {
  const { file, context, folder, key } = source as Partial<
    Record<"file" | "context" | "folder" | "key", string>
  >;
  return {
    ...source,
    ...(file === undefined ? {} : { file: locate(file) }),
    ...(context === undefined ? {} : { context: locate(context) }),
    ...(folder === undefined ? {} : { folder: locate(folder) }),
    ...(key === undefined ? {} : { key: locate(key) }),
  };
}
