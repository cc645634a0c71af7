import { servesEndpoint } from "../../mesos/api/endpoints";
import type { Path } from "../../validation/fault";
import type { ClusterSpec } from "../../model/spec/spec";
import {
  loadBalancerMarathon,
  marathonMesos,
  mesosDnsMesos,
  type PairFinding,
  servicePairRules,
} from "./pairs";
import type { ClusterRule, Hit } from "../../model/spec/rule";
import { masterSetting } from "../../model/spec/nodes";

/** Rules that check Marathon, Mesos-DNS and load balancers against the cluster's Mesos version. */
export const serviceRules: readonly ClusterRule[] = [
  ...servicePairRules.map((rule): ClusterRule => ({
    ...rule,
    check: (spec) =>
      pairsOf(spec).flatMap(({ path, findings }) =>
        findings.flatMap(({ id, why, remedy }): Hit[] => (id === rule.id ? [{ path, why, remedy }] : [])),
      ),
  })),
  {
    id: "marathon-simulated-masters",
    title: "a real Marathon has never been tested with simulated masters",
    verdict: "refuse",
    fact: "Marathon connects through its libmesos; simulated masters are tested with mesos-go's driver, and were tried with libmesos 1.4.3 and 1.11.0 (as Mesos 0.28.3, 1.4.3 and 1.11.0), but never with Marathon",
    source: "mesos-matrix packages/simulator/README.md",
    check: ({ marathon, masters }) =>
      marathon?.image.kind !== "mesosphere" || masters.image.kind !== "simulator"
        ? []
        : [
            {
              path: ["marathon", "image"],
              why: `the real Marathon ${marathon.version} is untested with simulated masters`,
              remedy: "write marathon: { image: simulator }, or use real masters",
            },
          ],
  },
  {
    id: "marathon-simulated-old-masters",
    title: "the simulated Marathon needs the scheduler API of Mesos 0.24",
    verdict: "refuse",
    fact: "the simulated Marathon speaks the v1 scheduler API, which was added in Mesos 0.24, whereas the real one uses libmesos",
    source: "apache/mesos docs/scheduler-http-api.md",
    check: ({ marathon, masters }) =>
      marathon?.image.kind !== "simulator" || servesEndpoint("master", masters.version, "/api/v1/scheduler")
        ? []
        : [
            {
              path: ["marathon", "image"],
              why: `the simulated Marathon needs the HTTP scheduler API, which Mesos ${masters.version} does not have`,
              remedy: "use Mesos 0.24.2 or newer, or a real Marathon and real masters",
            },
          ],
  },
  {
    id: "marathon-not-authenticated",
    title: "the masters require frameworks to authenticate, but Marathon has no credentials",
    verdict: "refuse",
    fact: "masters with authenticate_frameworks refuse every framework that does not authenticate",
    source: "mesosphere/marathon docs/docs/framework-authentication.md",
    check: (spec) => {
      const { marathon } = spec;
      const name = "mesos_authentication_principal";
      const has =
        marathon === undefined || name in marathon.flags || `MARATHON_${name.toUpperCase()}` in marathon.env;
      if (has || spec.authentication === true || masterSetting(spec, "authenticate_frameworks") !== "true")
        return [];
      return [
        {
          path: ["marathon"],
          why: `the masters have authenticate_frameworks, but Marathon has no ${name}`,
          remedy: `write marathon: { flags: { ${name}: NAME, mesos_authentication_secret_file: { secret: { file: PATH } } } }`,
        },
      ];
    },
  },
];

function pairsOf(spec: ClusterSpec): { path: Path; findings: readonly PairFinding[] }[] {
  const { marathon, mesosDns, loadBalancer, masters } = spec;
  const bad = marathon?.image.kind === "mesosphere" ? [] : ["marathon-image-broken"];
  return [
    ...(marathon === undefined
      ? []
      : [
          {
            path: ["marathon", "version"],
            findings: marathonMesos(marathon.version, masters.version).filter(({ id }) => !bad.includes(id)),
          },
        ]),
    ...(mesosDns === undefined
      ? []
      : [
          {
            path: ["mesosDns", "version"],
            findings: mesosDnsMesos(mesosDns, masters.version),
          },
        ]),
    ...(marathon === undefined || loadBalancer?.image.kind !== "marathon-lb"
      ? []
      : [
          {
            path: ["loadBalancer", "mode"],
            findings: loadBalancerMarathon("marathon-lb", loadBalancer.mode, marathon.version),
          },
        ]),
  ];
}
