import { count, plural } from "../../../../core/base/text";
import { majorityOf } from "../../../../core/mesos/majority";
import { isVersion } from "../../../../core/mesos/versions";
import { admitsAgent } from "../../../../core/mesos/changes/wire";
import { isDown, type NodeEvidence } from "../evidence";
import { firstLine, nodesWithRole, type Cause } from "./cause";

/** Detectors for failures in which the processes are running but cannot form a cluster. */
export const clusterCauses: readonly Cause[] = [
  {
    id: "old-agent",
    title: "an agent that is too old for its master",
    source:
      "apache/mesos src/master/constants.hpp, src/master/master.cpp: MINIMUM_AGENT_VERSION 1.0.0 from 1.2.1 on",
    find: (evidence) => {
      const logged = firstLine(nodesWithRole(evidence, "master"), /Ignoring .*registration/);
      const refuses = nodesWithRole(evidence, "master").find(({ version }) => isKnown(version));
      const by = logged?.node.version ?? refuses?.version;
      const ignored = nodesWithRole(evidence, "agent").find(
        ({ version, metrics }) =>
          isKnown(version) && isKnown(by) && !admitsAgent(by, version) && metrics["slave/registered"] !== 1,
      );
      if (by === undefined || ignored === undefined) return undefined;
      return `${ignored.plan.key} of Mesos ${ignored.version ?? ""} is ignored by masters of ${by}, which accept no agent older than 1.0.0 and never answer it\n  use a newer agent, or masters up to 1.2.0`;
    },
  },
  {
    id: "quorum",
    title: "a quorum that does not fit the number of masters",
    source: "apache/mesos docs/operational-guide.md, src/log/recover.cpp",
    find: (evidence) => {
      if (evidence.up.kind !== "not-ready") return undefined;
      const masters = nodesWithRole(evidence, "master");
      const majority = majorityOf(masters.length);
      const wrong = masters.find((node) => (quorumOf(node) ?? majority) !== majority);
      if (wrong === undefined) return undefined;
      const quorum = quorumOf(wrong) ?? 0;
      const why =
        quorum > masters.length
          ? "so no leading master can recover its registry"
          : "so the replicated log waits for masters that do not exist, or is split";
      return `${wrong.plan.key} runs with quorum ${quorum}, but ${masters.length} ${plural(masters.length, "master needs", "masters need")} ${majority}, ${why}\n  set the quorum to ${majority}`;
    },
  },
  {
    id: "zookeeper-down",
    title: "ZooKeeper without a majority of its servers",
    source: "ZooKeeper administrator's guide; apache/mesos docs/high-availability.md",
    find: (evidence) => {
      const servers = nodesWithRole(evidence, "zookeeper");
      // Do not blame ZooKeeper if none of the cluster's containers were created.
      if (evidence.nodes.every(({ finalState }) => finalState === undefined)) return undefined;
      // Nor if the engine could not start it. The engine's own error says why, and there is no log to check.
      const down = servers.filter((server) => isDown(server) && server.finalState?.status !== "created");
      const died = servers.filter(({ plan }) =>
        evidence.engine.some(({ node, action }) => node === plan.key && action === "die"),
      );
      const lost = [...new Set([...down, ...died])];
      if (lost.length === 0 || servers.length - lost.length > servers.length / 2) return undefined;
      const what = lost.map(({ plan, finalState }) => `${plan.key} (${described(finalState)})`).join(", ");
      return `ZooKeeper ${down.length > 0 ? "is" : "was"} down: ${what}, so no master can be elected or found\n  check its log to see why it stopped`;
    },
  },
  {
    id: "short-session",
    title: "a ZooKeeper session that is too short for the machine",
    source: "apache/mesos src/zookeeper/group.cpp; timings: fast sets --zk_session_timeout=2secs",
    find: (evidence) => {
      if (evidence.up.kind !== "not-ready") return undefined;
      const logged = firstLine(
        nodesWithRole(evidence, "master"),
        /Timed out waiting to connect to ZooKeeper|ZooKeeper session expired/,
      );
      const short = logged?.node.argv.some((word) => /^--zk_session_timeout=[1-4]secs$/.test(word));
      return logged === undefined || short !== true
        ? undefined
        : `${logged.node.plan.key} repeatedly lost its ZooKeeper session: the sessions are too short for a busy machine\n  remove timings: fast, or run fewer cells at once`;
    },
  },
  {
    id: "wrong-version",
    title: "an image that contains another version",
    source: "/version of masters and agents",
    find: ({ up }) =>
      up.kind === "wrong-version"
        ? "an image contains a different version of Mesos than its name says\n  use another tag or image source"
        : undefined,
  },
];

/** Reads a master's quorum from `--quorum` or MESOS_QUORUM. */
function quorumOf({ argv, env }: NodeEvidence): number | undefined {
  const words = [...argv, ...env].map((word) => /^(?:--quorum|MESOS_QUORUM)=(\d{1,9})$/.exec(word)?.[1]);
  const text = words.find((word) => word !== undefined);
  return text === undefined ? undefined : Number(text);
}

function isKnown(version: string | undefined): version is string {
  return version !== undefined && isVersion(version);
}

function described(finalState: NodeEvidence["finalState"]): string {
  if (finalState === undefined) return "its container is gone";
  return finalState.status === "running"
    ? count(finalState.restarts, "restart")
    : `exit code ${finalState.exitCode}`;
}
