// A plan has the user's settings beside many that we derive from them. These rules tell the two apart. A wrong guess only
// moves a line to another row: a difference whose cause was not edited gets a row of its own.
import { LABEL } from "../../../model/labels";
import type { Difference } from "../../../model/differences";

/** The keys that decide which nodes exist, and at which addresses. */
export const layoutKeys = [
  "target",
  "zookeeper.count",
  "masters.count",
  "marathon.count",
  "mesosDns.count",
  "loadBalancer.count",
];

export const labelKeys: Readonly<Record<string, string>> = {
  [LABEL.run]: "mesos-matrix:run",
  [LABEL.expires]: "ttl",
};

const address = /\b\d{1,3}(?:\.\d{1,3}){3}\b/;

/** Lists the keys whose edit would explain a difference in one of a section's containers, the likeliest first. */
export function causesOf({ aspect, name, from = "", to = "" }: Difference, section: string): string[] {
  if (aspect === "label") return name.startsWith("mesos-matrix") ? Object.values(labelKeys) : [];
  if (aspect === "image") return [];
  const rules: readonly (readonly [applies: boolean, keys: readonly string[]])[] = [
    [/ssl|\btls\b|\.pem$|^executor_environment_variables$|^extraHosts$/i.test(name), ["tls"]],
    [
      /authenticat|credential|principal|secret_(?:key|file)|token-key|_SECRET$|password$|^secretEnv$/i.test(
        name,
      ),
      ["authentication"],
    ],
    [
      /docker|cgroup|systemd|^work_dir$|^launcher/i.test(name),
      [`${section}.containerizers`, `${section}.image`],
    ],
    [
      /_(?:timeout|interval)$|^\/.*\.json$/.test(name) && !/^(?:masters|agents|containers)/.test(section),
      ["timings"],
    ],
    [name.startsWith("MESOS_MATRIX_LEADER"), ["leaderAddress"]],
    [aspect === "address" || (aspect !== "file" && address.test(`${from} ${to}`)), layoutKeys],
    [name.startsWith("MESOS_MATRIX_"), ["tls", "authentication", "mesos.version", "masters.version"]],
  ];
  return rules.flatMap(([applies, keys]) => (applies ? keys : []));
}
