import { atLeast, findVersion, twinOf } from "../versions";
import type { MesosRole } from "../flags/flags";

/** The vendors that publish, or used to publish, Mesos images. */
export type ImageVendor = "mesosphere" | "redjack" | "mesos";

export const vendors: readonly ImageVendor[] = ["mesosphere", "redjack", "mesos"];

export function isVendor(source: string): source is ImageVendor {
  return (vendors as readonly string[]).includes(source);
}

export interface VendorImage {
  readonly repository: string;
  readonly tag: string;
}

/**
 * The Docker Hub tags of mesosphere/mesos-master and mesosphere/mesos-slave, by Mesos version. They
 * were collected from public files (mesosphere/docker-containers and projects that use it), so we
 * still query the registry to see whether a tag exists.
 */
const mesosphereTags: Readonly<Record<string, string>> = {
  "0.20.1": "0.20.1",
  "0.21.0": "0.21.0-1.0.ubuntu1404",
  "0.21.1": "0.21.1-1.1.ubuntu1404",
  "0.22.0": "0.22.0-1.0.ubuntu1404",
  "0.22.1": "0.22.1-1.0.ubuntu1404",
  "0.23.0": "0.23.0-1.0.ubuntu1404",
  "0.24.0": "0.24.0-1.0.27.ubuntu1404",
  "0.24.1": "0.24.1-0.2.35.ubuntu1404",
  "0.25.0": "0.25.0-0.2.70.ubuntu1404",
  "0.26.0": "0.26.0-0.2.145.ubuntu1404",
  "0.27.0": "0.27.0-0.2.190.ubuntu1404",
  "0.28.0": "0.28.0-2.0.16.ubuntu1404",
  "0.28.1": "0.28.1-2.0.20.ubuntu1404",
  "0.28.2": "0.28.2-2.0.27.ubuntu1404",
  "1.0.0-rc1": "1.0.0-1.0.59.rc1.ubuntu1404",
  "1.0.0": "1.0.0-2.0.89.ubuntu1404",
  "1.0.1-rc1": "1.0.1-1.0.90.rc1.ubuntu1404",
  "1.0.1": "1.0.1-2.0.93.ubuntu1404",
  "1.0.2-rc1": "1.0.2-rc1",
  "1.0.3-rc1": "1.0.3-rc1",
  "1.1.0": "1.1.0-2.0.107.ubuntu1404",
  "1.1.1": "1.1.1",
  "1.2.0": "1.2.0",
  "1.2.1": "1.2.1",
  "1.3.0": "1.3.0",
  "1.3.1": "1.3.1",
  "1.3.2": "1.3.2",
  "1.4.1": "1.4.1",
  "1.5.0": "1.5.0",
  "1.6.2": "1.6.2",
  "1.7.0": "1.7.0",
  "1.7.1": "1.7.1",
};

const repositories: Readonly<Record<ImageVendor, Readonly<Record<MesosRole, string>>>> = {
  mesosphere: { master: "mesosphere/mesos-master", agent: "mesosphere/mesos-slave" },
  redjack: { master: "redjack/mesos-master", agent: "redjack/mesos-slave" },
  mesos: { master: "mesos/mesos-centos", agent: "mesos/mesos-centos" },
};

/**
 * Looks up a vendor's image for a Mesos version, or for another tag of the same commit. Returns undefined if the vendor
 * is not known to have one.
 */
export function vendorImage(vendor: ImageVendor, role: MesosRole, version: string): VendorImage | undefined {
  const repository = repositories[vendor][role];
  const tag = knownTag(vendor, version) ?? twinsTag(vendor, version);
  return tag === undefined ? undefined : { repository, tag };
}

function twinsTag(vendor: ImageVendor, version: string): string | undefined {
  const twin = twinOf(version);
  return twin === undefined ? undefined : knownTag(vendor, twin);
}

function knownTag(vendor: ImageVendor, version: string): string | undefined {
  switch (vendor) {
    case "mesosphere":
      return mesosphereTags[version];
    case "redjack":
      return version === "0.21.0" ? version : undefined;
    case "mesos": {
      // The mesos/mesos-centos images are built from branches rather than tags (see support/jenkins). The tag 1.9.x
      // holds the newest 1.9, and there are no images before 1.7.
      if (version === "master") return version;
      const kind = findVersion(version)?.kind;
      if (kind === undefined || kind === "clusterd" || !atLeast(version, "1.7.0-rc1")) return undefined;
      const [major, minor] = version.split(".");
      return `${major ?? ""}.${minor ?? ""}.x`;
    }
  }
}

/**
 * Lists the image tags to try for a version. The version's own tag comes first, followed by the tag of any version that
 * points to the same commit. The caller must query the registry to find out which tags exist.
 */
export function vendorTags(
  vendor: ImageVendor,
  role: MesosRole,
  version: string,
): { readonly repository: string; readonly tags: readonly string[] } {
  const known = knownTag(vendor, version);
  // Try the exact version first for mesos/mesos-centos, because its known tags identify only a branch.
  const exact = vendor === "mesos" || known === undefined ? version : undefined;
  const tags = [exact, known, twinsTag(vendor, version)].filter((tag) => tag !== undefined);
  return { repository: repositories[vendor][role], tags: [...new Set(tags)] };
}

/**
 * Whether a vendor's image tag belongs to this Mesos version. Mesosphere's tags look like `1.4.0` or
 * `1.4.0-2.0.1.ubuntu1404`, and for release candidates `1.0.0-1.0.59.rc1.ubuntu1404` or `1.0.2-rc1`. The tags of the
 * `mesos` vendor look like `1.9.x-2020-01-31`.
 */
export function isTagOf(vendor: ImageVendor, tag: string, version: string): boolean {
  if (tag === version) return true;
  const [release = "", candidate] = version.split("-");
  if (vendor === "mesos") {
    const branch = version === "master" ? version : release.replace(/\.\d+$/, ".x");
    return (
      tag === branch ||
      (tag.startsWith(`${branch}-`) && /^\d{4}-\d\d-\d\d$/.test(tag.slice(branch.length + 1)))
    );
  }
  if (!tag.startsWith(`${release}-`)) return false;
  const found = /(?:^|[-.])(rc\d+)(?:[-.]|$)/.exec(tag.slice(release.length))?.[1];
  return found === candidate;
}

/** The versions for which a vendor is known to have images, oldest first. */
export function vendorVersions(vendor: ImageVendor): string[] {
  if (vendor === "mesosphere") return Object.keys(mesosphereTags);
  return vendor === "redjack" ? ["0.21.0"] : ["1.7.x", "1.8.x", "1.9.x", "1.10.x", "1.11.x", "master"];
}
