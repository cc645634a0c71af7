import { isIdReset } from "../../plan/agent-identity";
import { SecretFilter } from "../../redaction/filter";
import { redactFlag } from "../../redaction/in-cluster";
import { LABEL } from "../../model/labels";
import type { ContainerPlan, Role } from "../../model/plan";
import { certificateFile } from "../../model/tls-settings";
import { pathOfUrl } from "../../model/spec/zookeeper-path";
import { outdatedSource } from "../../kept/stored-contents";
import { howChanged } from "./changed-values";
import { differences, type Difference } from "../../model/differences";
import { labelKeys } from "../rows/edits/causes";
import { countEdit, versionEdit, withEdit } from "../rows/edits/nodes";
import { differingParts, changedKeysOf } from "../rows/edits/values";
import type { Owner } from "./owners";
import type { Reason } from "../../model/changes";
import { userReasons } from "./user-reasons";
import { dockerWrapper } from "../../model/node-paths";
import { fastFlags } from "../../plan/containers/presets";
import { runsPatchedMesosDns } from "../../model/node-settings";

/** Values longer than this, such as address lists or file contents, are truncated to keep the output readable. */
const maxValueLength = 80;

const product: Readonly<Record<Role, string>> = {
  zookeeper: "ZooKeeper",
  master: "Mesos",
  agent: "Mesos",
  "docker-proxy": "Docker proxy",
  "leader-proxy": "proxy",
  marathon: "Marathon",
  "mesos-dns": "Mesos-DNS",
  resolver: "resolver",
  "load-balancer": "load balancer",
  user: "container",
};

/** The keys that add or remove the containers without a `count`. */
const uncounted: Readonly<Partial<Record<Role, string>>> = {
  "docker-proxy": "agents",
  "leader-proxy": "leaderAddress",
  resolver: "mesosDns",
};

/** Lists the distinct config changes that affect one config section's containers, each with its config key. */
export function reasonsOf(owner: Owner, filter: SecretFilter = new SecretFilter()): Reason[] {
  const { versions, before, after } = owner;
  const version =
    versions.before === versions.after || before.length === 0 || after.length === 0
      ? []
      : [
          {
            what: `${product[owner.role]} ${versions.before ?? "?"} -> ${versions.after ?? "?"}`,
            key: `${owner.name}.version`,
            edit: versionEdit(owner),
          },
        ];
  if (owner.role === "user") return unique(userReasons(owner, filter));
  const count =
    before.length === after.length
      ? []
      : [
          {
            what: `count ${before.length} -> ${after.length}`,
            // Attribute a change in the number of Docker proxies to `agents`, because the proxies have no count in the
            // config.
            key: uncounted[owner.role] ?? `${owner.name}.count`,
            edit: countEdit(owner),
          },
        ];
  const first =
    before.length === 0 && product[owner.role] === "Mesos" && versions.after !== undefined
      ? [{ what: `Mesos ${versions.after}`, key: `${owner.name}.version`, edit: countEdit(owner) }]
      : [];
  return unique([...count, ...first, ...version, ...changedFields(owner, filter)]);
}

function changedFields(owner: Owner, filter: SecretFilter): Reason[] {
  const olds = new Map(owner.before.map((container) => [container.key, container]));
  const stayed = owner.after.flatMap((now): [ContainerPlan, ContainerPlan][] => {
    const old = olds.get(now.key);
    return old === undefined ? [] : [[old, now]];
  });
  return stayed.flatMap(([old, now]) => {
    const found = differences(old, now);
    if (runsPatchedMesosDns(old) !== runsPatchedMesosDns(now))
      return [
        {
          what: `Mesos-DNS ${runsPatchedMesosDns(now) ? "with" : "without"} the patch for Mesos 1.8`,
          key: "mesos.version",
          edit: { follows: ["mesos.version", "masters.version"] },
        },
      ];
    if (owner.role === "resolver" && found.some(({ aspect }) => aspect === "flag"))
      return [
        {
          what: "other names or addresses",
          key: resolverKeys.join(", "),
          edit: { follows: [...resolverKeys, "target"] },
        },
      ];
    return found.flatMap((difference) => {
      const { aspect, name, from, to } = difference;
      const hide = (value: string | undefined): string | undefined =>
        value && redactFlag(name, value, filter);
      const shown = aspect === "flag" ? { aspect, name, from: hide(from), to: hide(to) } : difference;
      return reasonOf(shown, found, owner).map((reason) => withEdit(reason, shown, owner));
    });
  });
}

/** The flags that hold ZooKeeper's address, and those that hold the container's own address. */
const zookeeperFlags: ReadonlySet<string> = new Set(["zk", "master"]);
const addressFlags: ReadonlySet<string> = new Set(["ip", "hostname", "advertise_ip", "http_address"]);
const resolverKeys = ["mesosDns", "zookeeper", "loadBalancer"];
const own = "mesos-matrix itself";

function reasonOf(difference: Difference, all: readonly Difference[], owner: Owner): Reason[] {
  const { aspect, name, from, to } = difference;
  switch (aspect) {
    case "version":
      return [];
    case "image":
      // A new version implies a new image, so do not report both.
      return owner.versions.before === owner.versions.after
        ? [{ what: `image ${change(from, to)}`, key: imageKey(owner) }]
        : [];
    case "program":
      return owner.versions.before === owner.versions.after && all.every((other) => other.aspect !== "image")
        ? [{ what: `program ${change(from, to)}`, key: own }]
        : [];
    case "flag":
      return flagReason(difference, all, owner);
    case "variable":
      // The config cannot set these flags. A server gets new ones only if it is replaced for another reason.
      if (owner.role === "zookeeper" && name === "JVMFLAGS") return [];
      return name === "SIMULATED_MESOS" || name === "SIMULATED_MARATHON"
        ? []
        : [{ what: `${name} ${howChanged(from, to)}`, key: `${owner.name}.env.${name}` }];
    case "file":
      return isIdReset({ path: name }) ? [] : [fileReason(difference, owner)];
    case "address":
      return [{ what: `address ${change(from, to)}`, key: "the cluster's network" }];
    case "label":
      return [labelReason(difference)];
    case "setting":
      // An agent's volumes follow from its resources, mounts and containerizers, which have their own reasons.
      if (name === "mounts" && owner.role === "agent" && all.length > 1) return [];
      if (name === "aliases") return [{ what: "other names from the Compose file", key: "containers" }];
      if (name === "extraHosts") return [{ what: "other addresses for the names of hosts", key: "target" }];
      if (name === "resolver") return [{ what: `nameserver ${change(from, to)}`, key: "mesosDns" }];
      if (name === "publish") return [{ what: `${name} ${change(from, to)}`, key: "--fixed-ports" }];
      // If both the mounts and the capabilities changed, the cause is that Docker tasks were turned on or off. In that
      // case, do not attribute the change to the user's `mounts` setting.
      return name === "hostMounts" && !all.some((other) => other.name === "capabilities")
        ? [{ what: `mounts ${change(from, to)}`, key: `${owner.name}.mounts` }]
        : [{ what: `${name} ${change(from, to)}`, key: own }];
  }
}

function labelReason({ name, from, to }: Difference): Reason {
  const reason = { what: `label ${name} ${change(from, to)}`, key: labelKeys[name] ?? own };
  if (name === LABEL.run)
    return {
      ...reason,
      edit: { action: "Relabel the cluster", settings: changedKeysOf(reason.key, from, to) },
    };
  if (name !== LABEL.expires) return reason;
  return { ...reason, edit: { action: "Relabel the cluster with another expiry" } };
}

function flagReason({ name, from, to }: Difference, all: readonly Difference[], owner: Owner): Reason[] {
  const what = `--${name} ${change(from, to)}`;
  if (name === "quorum") return [{ what: `quorum ${from ?? "?"} -> ${to ?? "?"}`, key: "masters.count" }];
  const [was, is] = [from, to].map(pathOfUrl);
  if (zookeeperFlags.has(name) && was !== is)
    return [
      {
        what: `ZooKeeper path ${change(was, is)}`,
        key: "zookeeper.path",
        edit: {
          action: "Change the path in ZooKeeper",
          settings: changedKeysOf("zookeeper.path", was, is),
          note: "The cluster must be removed and created again.",
        },
      },
    ];
  if (zookeeperFlags.has(name))
    return [
      {
        what: "another list of ZooKeeper servers",
        key: from?.split(",").length === to?.split(",").length ? "target" : "zookeeper.count",
      },
    ];
  // Skip flags that contain the container's address, because the address change is reported separately.
  if (addressFlags.has(name) && all.some(({ aspect }) => aspect === "address")) return [];
  if (name === "attributes" || name === "resources") return [{ what, key: `${owner.name}.${name}` }];
  if (name === "cluster") return [{ what, key: "name" }];
  if (isFast(name, from) || isFast(name, to)) {
    const [old, now] = isFast(name, to) ? ["default", "fast"] : ["fast", "default"];
    const edit = { action: `Switch to ${now} timings`, settings: changedKeysOf("timings", old, now) };
    return [{ what: `timings ${old} -> ${now}`, key: "timings", edit }];
  }
  return [{ what, key: `${owner.name}.flags.${name}` }];
}

function isFast(name: string, value: string | undefined): boolean {
  return fastFlags.some(([names, fast]) => [names].flat().includes(name) && fast === value);
}

function fileReason({ name, from, to }: Difference, owner: Owner): Reason {
  const file = name.split("/").at(-1) ?? name;
  const outdated = owner.before.flatMap(({ uploads }) => uploads.filter(({ path }) => path === name));
  const source = to === undefined ? undefined : outdated.map(outdatedSource).find(Boolean);
  if (source !== undefined)
    return {
      what: `new content of ${source}`,
      key: source,
      edit: { settings: [{ key: source, how: "changed" }] },
    };
  const what =
    from === undefined
      ? `a file for ${file}`
      : to === undefined
        ? `no more file for ${file}`
        : `another file for ${file}`;
  if (name === certificateFile && from !== undefined && to !== undefined)
    return { what: "other names in its certificate", key: "tls" };
  if (name === dockerWrapper) return { what, key: own };
  if (name.includes("/flags/")) return { what, key: `${owner.name}.flags.${file}` };
  if (owner.role === "zookeeper") return { what, key: zookeeperFileKey(file, owner) };
  return { what, key: `${owner.name}.env.${file}` };
}

/** Determines which config key caused a change to ZooKeeper's config files: the servers, timings or version. */
function zookeeperFileKey(file: string, { before, after }: Owner): string {
  if (before.length !== after.length) return "zookeeper.count";
  if (file.endsWith(".dynamic") || before.some(({ address }, i) => address !== after[i]?.address))
    return "target";
  return before[0]?.image === after[0]?.image ? "timings" : "zookeeper.version";
}

function imageKey({ name, role }: Owner): string {
  return role === "zookeeper" ? "zookeeper.version" : `${name}.image`;
}

function change(from: string | undefined, to: string | undefined): string {
  // The two differ only in what is hidden.
  if (from === to) return "changed";
  if (from === undefined) return `set to ${short(to ?? "")}`;
  if (to === undefined) return `${short(from)} removed`;
  const parts = differingParts(from, to, maxValueLength);
  return `${short(parts.from)} -> ${short(parts.to)}`;
}

function short(text: string): string {
  const line = text.replaceAll("\n", " ");
  return line.length <= maxValueLength ? line : `${line.slice(0, maxValueLength)}...`;
}

function unique(reasons: readonly Reason[]): Reason[] {
  const seen = new Map(reasons.map((reason) => [`${reason.key}\0${reason.what}`, reason]));
  return [...seen.values()];
}
