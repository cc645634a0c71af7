import { apacheLibrary } from "../../mesos/images/apache";
import { nearestVersionsOf } from "../../mesos/images/availability";
import type { ClusterRule } from "../../model/spec/rule";

/** Rules about the libmesos native library that is provided to tests. */
export const libmesosRules: readonly ClusterRule[] = [
  {
    id: "libmesos-no-library",
    title: "there is no libmesos of the masters' version",
    verdict: "refuse",
    fact: "the Apache Mesos project published its library for 14 releases only",
    source: "apache/mesos src/python/scheduler/setup.py.in",
    check: ({ libmesos }) =>
      libmesos === undefined || apacheLibrary(libmesos) !== undefined
        ? []
        : [
            {
              path: ["libmesos"],
              why: `no libmesos was published for Mesos ${libmesos}`,
              remedy: `write libmesos: "${nearestVersionsOf("apache", libmesos, 1)[0] ?? ""}", the nearest release`,
            },
          ],
  },
];
