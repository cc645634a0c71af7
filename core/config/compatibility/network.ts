import type { ClusterRule } from "../../model/spec/rule";

/** Rules about the network of the machine that runs a local cluster. */
export const networkRules: readonly ClusterRule[] = [
  {
    id: "private-ranges-routed",
    title: "routes cover every private range, as with many VPNs, so a cluster has to take addresses from one",
    verdict: "warn",
    fact: "real hosts in the cluster's /20 cannot be reached while it exists",
    source: "https://www.rfc-editor.org/rfc/rfc1812#section-5.2.4.3",
    check: ({ target }, { coveringRoute }) =>
      target.kind !== "local" || target.subnet !== undefined || coveringRoute === undefined
        ? []
        : [
            {
              path: ["target"],
              why: `every private range is routed, so the cluster will hide some addresses of ${coveringRoute}`,
              remedy: "name an unused range with target: { kind: local, subnet: ... }",
            },
          ],
  },
];
