import { apacheLibrary } from "../../mesos/images/apache";
import { apacheLimits } from "../../mesos/images/apache-limits";
import { clusterdVersions } from "../../mesos/images/clusterd";
import { nearestVersionsOf, realSources } from "../../mesos/images/availability";
import type { ClusterSpec } from "../../model/spec/spec";
import { oneOf } from "../../base/text";
import type { ClusterRule, Hit } from "../../model/spec/rule";
import { givenFlags, nodesOn, type Node } from "../../model/spec/nodes";

const library = {
  fact: "the Apache Mesos project publishes its library for 14 releases, and image: apache is built from it",
  source: "apache/mesos src/python/scheduler/setup.py.in",
};

/** Limitations of `image: apache`. */
export const apacheRules: readonly ClusterRule[] = [
  {
    id: "apache-no-library",
    title: "image: apache does not have this version",
    verdict: "refuse",
    ...library,
    check: (spec) =>
      onApache(spec).flatMap(({ version, path }): Hit[] => {
        if (apacheLibrary(version) !== undefined) return [];
        const near = nearestVersionsOf("apache", version, 1)[0] ?? "";
        const others = [
          ...realSources(version),
          "your own image (custom, archive, build, deb, installTree)",
          "the simulator (not a real Mesos)",
        ];
        const remedy = `use ${near}, the nearest release, or get ${version} from ${oneOf(others)}`;
        return [{ path: [...path, "version"], why: `image: apache has no Mesos ${version}`, remedy }];
      }),
  },
  {
    id: "apache-flag",
    title: "a flag that image: apache does not support",
    verdict: "refuse",
    fact: "our launcher for the published library supports only Mesos' built-in components and no modules, and exits if a flag needs anything else",
    source: "mesos-matrix images/mesos/README.md",
    check: (spec) =>
      onApache(spec).flatMap((node) =>
        givenFlags(spec, node).flatMap(({ name, value, path }): Hit[] => {
          const limit = apacheLimits.find(
            ({ role, flag }) => (role === undefined || role === node.role) && flag === name,
          );
          if (limit === undefined) return [];
          if (limit.versions?.includes(apacheLibrary(node.version)?.version ?? "") === false) return [];
          if (value !== undefined && limit.allowed.includes(value)) return [];
          if (limit.prefix !== undefined && value?.startsWith(limit.prefix) !== true) return [];
          const remedies = ["remove the flag", ...limit.allowed.slice(0, 1).map((text) => `write ${text}`)];
          const remedy = oneOf([...remedies, "use an image from a registry or of your own"]);
          return [
            {
              path,
              at: "key",
              why: `image: apache does not support this use of --${name} for ${node.label}`,
              remedy,
            },
          ];
        }),
      ),
  },
  {
    id: "apache-emulated",
    title: "image: apache is for x86-64, and needs emulation on this engine",
    verdict: "warn",
    fact: "the published library is for x86-64 only; an engine on another processor may run it by emulation, which is slow",
    source: "https://docs.docker.com/build/building/multi-platform/",
    check: (spec, { architecture }) =>
      architecture === undefined || architecture === "x86_64"
        ? []
        : onApache(spec)
            .slice(0, 1)
            .map(({ path, label }) => ({
              path: [...path, "image"],
              why: `image: apache is for x86-64, so ${label} would run slowly under emulation on ${architecture}`,
              remedy: `use an x86-64 machine, Clusterd on arm64 (version: "${clusterdVersions().at(-1) ?? ""}"), or image: simulator (not a real Mesos)`,
            })),
  },
];

function onApache(spec: ClusterSpec): Node[] {
  return nodesOn(spec, "apache");
}
