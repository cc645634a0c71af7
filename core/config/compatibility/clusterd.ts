import { clusterdOnArm, clusterdProcessors, clusterdVersions } from "../../mesos/images/clusterd";
import { realSources, sourceHas } from "../../mesos/images/availability";
import { oneOf } from "../../base/text";
import type { ClusterRule, Hit } from "../../model/spec/rule";
import { nodesOn } from "../../model/spec/nodes";

const packaged = {
  fact: "Clusterd's build creates packages of its own releases, for x86-64, and from 0.7.0 on for arm64",
  source: "m3scluster/clusterd CMakeLists.txt",
};

/** Limitations of `image: clusterd`. */
export const clusterdRules: readonly ClusterRule[] = [
  {
    id: "clusterd-no-package",
    title: "image: clusterd does not have this version",
    verdict: "refuse",
    ...packaged,
    check: (spec) =>
      nodesOn(spec, "clusterd").flatMap(({ version, path, label }): Hit[] => {
        if (sourceHas("clusterd", version) === true) return [];
        const others = [...realSources(version), "your own image (custom, archive, build, deb, installTree)"];
        const remedy = `use ${clusterdVersions().at(-1) ?? ""}, or get ${version} from ${oneOf(others)}`;
        return [
          { path: [...path, "version"], why: `image: clusterd has no Mesos ${version} for ${label}`, remedy },
        ];
      }),
  },
  {
    id: "clusterd-processor",
    title: "Clusterd has no packages for this machine's processor",
    verdict: "refuse",
    ...packaged,
    check: (spec, { architecture }) =>
      architecture === undefined || clusterdProcessors.includes(architecture)
        ? []
        : nodesOn(spec, "clusterd").map(({ path, label }) => ({
            path: [...path, "image"],
            why: `image: clusterd has no ${architecture} packages for ${label}`,
            remedy: "use an x86-64 or arm64 machine, or image: simulator (not a real Mesos)",
          })),
  },
  {
    id: "clusterd-arm64-unknown",
    title: "no package for arm64 is known for this release of Clusterd",
    verdict: "unknown",
    ...packaged,
    check: (spec, { architecture }) =>
      architecture !== "aarch64"
        ? []
        : nodesOn(spec, "clusterd").flatMap(({ version, path, label }): Hit[] => {
            if (sourceHas("clusterd", version) !== true || clusterdOnArm(version)) return [];
            const remedy = "use 1.11.0-0.7.0 or newer, or an x86-64 machine";
            return [
              {
                path: [...path, "version"],
                why: `Clusterd ${version} has no known arm64 package for ${label}`,
                remedy,
              },
            ];
          }),
  },
];
