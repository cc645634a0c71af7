import type { ImageVendor } from "./images";
import type { MesosRole } from "../flags/flags";
import { atLeast } from "../versions";
import type { Fact } from "../fact";

/** Properties of a vendor's image, apart from its binaries. */
export interface ImageTraits extends Fact {
  /** The image's entrypoint, if known. */
  readonly entrypoint: string | undefined;
  /** The image's default arguments, which must be overridden with an empty list. */
  readonly cmd: readonly string[];
  /** Whether the image includes the docker client, which the Docker containerizer needs. */
  readonly dockerCli: boolean;
  /** Whether the image has a schema 1 manifest, because it was pushed with a Docker older than 1.10. */
  readonly schema1: boolean;
}

const mesosphere = "mesosphere/docker-containers mesos/Makefile, mesos/dockerfile-templates";

/**
 * The first release whose images were pushed with Docker 1.10 or newer. This was inferred from release dates, without
 * inspecting the images.
 */
const afterSchema1 = "0.27.0-rc1";

/** Published image tags in which the version is misspelt. */
const misspelt: readonly { readonly repository: RegExp; readonly tag: RegExp; readonly meant: string }[] = [
  { repository: /^mesosphere\/mesos/, tag: /^1\.0\.11\.0\.1-2\.0\.93/, meant: "1.0.1-2.0.93.ubuntu1404" },
  { repository: /^mesosphere\/mesos/, tag: /^1\.1\.01\.1\.0-2\.0\.107/, meant: "1.1.0-2.0.107.ubuntu1404" },
];

export function imageTraits(vendor: ImageVendor, role: MesosRole, version: string): ImageTraits {
  switch (vendor) {
    case "mesosphere":
      return {
        entrypoint: role === "master" ? "mesos-master" : "mesos-slave",
        cmd: role === "master" ? ["--registry=in_memory"] : [],
        dockerCli: atLeast(version, "1.0.0-rc1"),
        schema1: !atLeast(version, afterSchema1),
        fact: "mesosphere/mesos-master starts mesos-master with --registry=in_memory unless other arguments are given; the docker client is in its images from 1.0 on (July 2016)",
        source: mesosphere,
      };
    case "redjack":
      return {
        entrypoint: undefined,
        cmd: [],
        dockerCli: false,
        schema1: true,
        fact: "redjack's images hold Mesos 0.21.0 of November 2014",
        source: "https://hub.docker.com/r/redjack/mesos-master",
      };
    case "mesos":
      return {
        entrypoint: undefined,
        cmd: [],
        dockerCli: false,
        schema1: false,
        fact: "mesos/mesos-centos is built from branches by the project's CI, and its tags name branches",
        source: "apache/mesos support/jenkins, support/packaging/centos",
      };
  }
}

/** The correct spelling of a published tag that is known to be misspelt. */
export function misspeltTag(repository: string, tag: string): string | undefined {
  return misspelt.find((row) => row.repository.test(repository) && row.tag.test(tag))?.meant;
}
