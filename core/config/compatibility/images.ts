import { imageTraits, misspeltTag } from "../../mesos/images/image-quirks";
import { hostRequirements } from "../../mesos/host-needs";
import { nearestVersionsOf } from "../../mesos/images/availability";
import { isVendor, vendorImage } from "../../mesos/images/images";
import { allVersions, releaseOf } from "../../mesos/versions";
import type { MesosRole } from "../../mesos/flags/flags";
import type { Path } from "../../validation/fault";
import type { AgentGroupSpec, ClusterSpec, MastersSpec } from "../../model/spec/spec";
import { oneOf } from "../../base/text";
import type { ClusterRule, Hit, RuleInfo } from "../../model/spec/rule";
import { usesDocker } from "../../model/spec/nodes";

const otherSources =
  "your own image (custom, archive, build, deb, installTree), or image: simulator (not a real Mesos)";

/** Compatibility rules for a cluster's images. None of these rules needs to query a registry. */
export const imageRules: readonly ClusterRule[] = [
  {
    id: "image-unknown",
    title: "no image of this version is known at this vendor",
    verdict: "unknown",
    fact: "we only know the tags that appear in public files",
    source: "mesosphere/docker-containers mesos/Makefile",
    check: (spec) =>
      each(spec, ({ image, version, role, path }) => {
        if (!isVendor(image.kind)) return [];
        if (vendorImage(image.kind, role, version) !== undefined) return [];
        if ("usual" in image) {
          const remedy = `use ${nearestVersionsOf(undefined, version).join(", ")}, your own build, or image: simulator`;
          return [{ path, why: `no real image of Mesos ${version} is known`, remedy }];
        }
        const remedy = `use ${oneOf(nearestVersionsOf(image.kind, version))} from ${image.kind}, ${otherSources}`;
        return [{ path, why: `no tag of ${image.kind} is known for Mesos ${version}`, remedy }];
      }),
  },
  {
    id: "image-of-branch",
    title: "the vendor's image is built from a release branch, not from this version",
    verdict: "warn",
    fact: "mesos/mesos-centos is built from the head of each release branch, which may report a later version than any release; a node that reports another version than the requested one is refused",
    source: "apache/mesos support/jenkins, support/packaging/centos",
    check: (spec) =>
      each(spec, ({ image, version, role, path }) => {
        const known = isVendor(image.kind) ? vendorImage(image.kind, role, version) : undefined;
        if (known?.tag.endsWith(".x") !== true) return [];
        const { repository, tag } = known;
        return [
          {
            path,
            why: `unless your registry has ${repository}:${version}, this is the branch ${tag}, which usually reports a later version, and is then refused`,
            remedy: `to test the branch, write { version: "${nextRelease(tag)}", image: "${repository}:${tag}" }; to test ${version}, remove image`,
          },
        ];
      }),
  },
  {
    id: "image-tag-misspelt",
    title: "a published tag that is known to be misspelt",
    verdict: "warn",
    fact: "two tags of mesosphere's images of 1.0.1 and 1.1.0 contain their version twice; the correct tags exist too",
    source: "https://hub.docker.com/r/mesosphere/mesos-master/tags",
    check: (spec) =>
      each(spec, ({ image, path }) => {
        const meant = image.kind === "custom" ? misspeltTag(image.repository, image.tag) : undefined;
        if (image.kind !== "custom" || meant === undefined) return [];
        return [
          {
            path,
            why: `${image.repository}:${image.tag} is a typo by its publisher`,
            remedy: `write ${meant}`,
          },
        ];
      }),
  },
  {
    id: "image-without-docker-client",
    title: "the docker containerizer needs a docker client, which the agent's image lacks",
    verdict: "warn",
    fact: "the docker containerizer calls the docker client; mesosphere's images include it from 1.0 on (July 2016), but redjack's and mesos/mesos-centos may not; this machine's client is mounted instead, and must work with the image's C library",
    source: "https://github.com/mesosphere/docker-containers/issues/79",
    check: (spec) =>
      spec.agents.flatMap((group, i): Hit[] => {
        const { image, version } = group;
        if (!usesDocker(spec, group) || !isVendor(image.kind)) return [];
        if (imageTraits(image.kind, "agent", version).dockerCli) return [];
        const why = `${image.kind}'s image of Mesos ${version} may lack the docker client that the docker containerizer needs`;
        const remedy =
          "put the static docker client first on PATH, or use an image with a client, such as mesosphere's 1.0.0 or newer";
        return [{ path: ["agents", i, "image"], why, remedy }];
      }),
  },
  {
    id: "simulator-mixed",
    title: "simulated and real masters and agents cannot be mixed",
    verdict: "refuse",
    fact: "the simulator's masters and agents talk to each other in their own protocol",
    source: "mesos-matrix packages/simulator/README.md",
    check: (spec) => {
      const simulated = (image: MastersSpec["image"]): boolean => image.kind === "simulator";
      return spec.agents.flatMap((group, i): Hit[] => {
        // Skip custom images: we cannot tell whether they contain real Mesos until the readiness check queries them.
        if (!isKnown(group.image.kind) || !isKnown(spec.masters.image.kind)) return [];
        if (simulated(group.image) === simulated(spec.masters.image)) return [];
        const [masters, agents] = simulated(group.image) ? ["real", "simulated"] : ["simulated", "real"];
        const remedy = "use one image source for both with mesos: { image: ... }";
        return [
          {
            path: ["agents", i, "image"],
            why: `${masters} masters cannot be mixed with ${agents} agents[${i}]`,
            remedy,
          },
        ];
      });
    },
  },
];

/** Rules that existed only in earlier mesos-matrix releases. Users' files may still list their ids under `allow`. */
export const retiredImageRules: readonly RuleInfo[] = ["image-schema-1", "image-schema-1-engine"].map(
  (id) => ({
    id,
    title: "images from before 2016 are converted if the engine refuses them",
    verdict: "warn",
    retired: true,
    ...hostRequirements.schema1,
  }),
);

/** Apache raises a branch's version after a release, so its head reports the release that would come next. */
function nextRelease(branch: string): string {
  const line = branch.slice(0, -1);
  const patches = allVersions().flatMap(({ tag, kind }) =>
    kind !== "clusterd" && tag.startsWith(line) ? Number(releaseOf(tag).slice(line.length)) : [],
  );
  return `${line}${Math.max(...patches) + 1}`;
}

function isKnown(source: string): boolean {
  return ["simulator", "apache", "clusterd"].includes(source) || isVendor(source);
}

interface ImageUse extends Pick<MastersSpec | AgentGroupSpec, "image" | "version"> {
  readonly role: MesosRole;
  readonly path: Path;
}

/** Runs a check on the image of the masters and of each agent group, and drops duplicate findings. */
function each(spec: ClusterSpec, judge: (use: ImageUse) => Hit[]): Hit[] {
  const uses: ImageUse[] = [
    { ...spec.masters, role: "master", path: ["masters", "image"] },
    ...spec.agents.map((group, i): ImageUse => ({
      ...group,
      role: "agent",
      path: ["agents", i, "image"],
    })),
  ];
  const hits = uses.flatMap(judge);
  return hits.filter(
    (hit, i) => hits.findIndex(({ why, remedy }) => why === hit.why && remedy === hit.remedy) === i,
  );
}
