import type { ClusterInput } from "./cluster-schema";
import { type Fault, formatPath, type Path, type View } from "../../validation/fault";
import { valueAt } from "../../base/json";
import { isOwnImage } from "../images/image-source";

/** An image used by one part of a cluster, and the version that it must contain. */
export interface ImageUse {
  /** The location of the image in the config file. */
  readonly path: Path;
  /** The image source as the user wrote it. */
  readonly source: unknown;
  readonly program: string;
  /** The version that the image must contain, or the commit for an untagged build. */
  readonly version: string | undefined;
}

/** The display names of the services that can have a custom image, by config key. */
const services: Readonly<Record<string, string>> = {
  zookeeper: "ZooKeeper",
  marathon: "Marathon",
  mesosDns: "Mesos-DNS",
  loadBalancer: "the load balancer",
};

/** All custom images in a validated cluster. */
export function imageUses(input: ClusterInput, view: View): ImageUse[] {
  const at = (path: Path): unknown => valueAt(view.value, path);
  const mesos = typeof input.mesos === "object" ? input.mesos : { version: input.mesos };
  const use = (path: Path, program: string, version: string | undefined): ImageUse[] => {
    const source = at(path);
    return isOwnImage(source) ? [{ path: view.toDocument(path), source, program, version }] : [];
  };
  const node = (path: Path, version: string | undefined): ImageUse[] => {
    const own = at([...path, "image"]) !== undefined;
    const common = "commit" in mesos ? (mesos.commit ?? mesos.version) : mesos.version;
    return use(own ? [...path, "image"] : ["mesos", "image"], "Mesos", version ?? common);
  };
  return [
    ...node(["masters"], input.masters?.version),
    ...(input.agents ?? [{}]).flatMap(({ version }: { version?: string | undefined }, i) =>
      node(["agents", i], version),
    ),
    ...Object.entries(services).flatMap(([key, program]) => {
      const version = at([key, "version"]);
      return use([key, "image"], program, typeof version === "string" ? version : undefined);
    }),
  ];
}

/** Reports custom images that are used for several versions but have no `{version}` placeholder. */
export function unversionedImageFaults(uses: readonly ImageUse[]): Fault[] {
  const places = new Map<string, { use: ImageUse; versions: Set<string> }>();
  for (const use of uses) {
    // The values of an axis each have a place of their own, but may have been copied from one another.
    const isOnAxis = use.path[0] === "axes" || use.path[0] === "include";
    const place = isOnAxis ? `${use.program} ${JSON.stringify(use.source)}` : formatPath(use.path);
    const known = places.get(place) ?? { use, versions: new Set<string>() };
    if (use.version !== undefined) known.versions.add(use.version);
    places.set(place, known);
  }
  return [...places.values()].flatMap(({ use: { path, source, program }, versions }): Fault[] => {
    if (versions.size < 2 || !holdsOneVersion(source)) return [];
    const [first, second, ...more] = [...versions];
    const others = more.length === 0 ? "" : ` and ${more.length} more`;
    const message = `one image cannot be ${program} ${first ?? ""}, ${second ?? ""}${others}, and {version} does not appear in this one`;
    return [
      {
        path,
        at: "value",
        message,
        remedy: "write {version} where the version belongs, in its tag, path or build arguments",
      },
    ];
  });
}

/** Whether an image, as the user wrote it, is the same whichever version is asked for. */
export function holdsOneVersion(source: unknown): boolean {
  return isOwnImage(source) && !JSON.stringify(source).includes("{version}");
}
