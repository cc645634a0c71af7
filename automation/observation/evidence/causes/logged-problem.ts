// Remedies for one of the user's containers. `test.env` does not reach it, so each names the key that does.
import { posix } from "node:path";
import { oneLine } from "../../../report/text";
import type { Evidence, NodeEvidence } from "../evidence";
import { nodesWithRole, type Cause } from "./cause";
import { notLoaded } from "./jvm";
import { plural } from "../../../../core/base/text";

export interface LoggedProblem {
  /** The line of the container's log that shows the problem. */
  readonly line: string;
  readonly remedy: string;
}

/** A problem that the container has left behind is no cause. */
const searchedLines = 60;

/** The messages of curl, glibc, Go, the JVM, Node and Python for an address that leads nowhere. */
const unreachable =
  /resolve host|Name or service not known|in name resolution|no such host|server misbehaving|UnknownHostException|ENOTFOUND|EAI_AGAIN|refused|(?:Failed|Unable) to connect|No route to host|is unreachable/i;
const aboutMesos = /mesos|\b5050\b/i;
const aboutZooKeeper = /zookeeper|\bzk\b|\b2181\b/i;

/** Detects a container that keeps running, although it cannot do its work. */
export const containerMisconfigured: Cause = {
  id: "container-setting",
  title: "one of your own containers cannot reach Mesos, or cannot write",
  source: "messages of curl, glibc, Go, Java, Node and Python",
  find: (evidence) => {
    for (const node of nodesWithRole(evidence, "user")) {
      const problem = loggedProblemOf(node, evidence);
      if (problem !== undefined)
        return `your container ${node.plan.key} logged: ${oneLine(problem.line, 200)}\n  ${problem.remedy}`;
    }
    return undefined;
  },
};

export function loggedProblemOf(node: NodeEvidence, evidence: Evidence): LoggedProblem | undefined {
  for (const { text: line } of node.log.slice(-searchedLines).reverse()) {
    const remedy =
      readOnlyRemedy(line, node) ??
      libraryRemedy(line, node, evidence) ??
      addressRemedy(line, node, evidence);
    if (remedy !== undefined) return { line, remedy };
  }
  return undefined;
}

function readOnlyRemedy(line: string, { plan, finalState }: NodeEvidence): string | undefined {
  if (!/read-only file system/i.test(line)) return undefined;
  const folders = plan.hostMounts
    .filter(({ readOnly, path }) => readOnly && plan.env.MESOS_NATIVE_JAVA_LIBRARY !== `${path}/libmesos.so`)
    .map(({ path }) => posix.resolve(path));
  const [named] = folders.filter((path) => line.includes(path)).sort((a, b) => b.length - a.length);
  // Many entrypoints try to change the owner of a mounted file, and carry on.
  if (finalState?.status === "running" && /^ch(?:own|mod|grp): /.test(line)) return undefined;
  if (named === undefined && plan.settings?.read_only === true)
    return `add the folder to containers.${plan.key}.tmpfs, or write read_only: false`;
  // The message may have a relative path, or none.
  const suspects = named === undefined ? (/[\s'"]\/\w/.test(line) ? [] : folders) : [named];
  if (suspects.length === 0) return undefined;
  const which = `${oneLine(suspects.join(", "), 100)} ${plural(suspects.length, "is", "are")}`;
  return `${which} mounted read-only: in containers.${plan.key}.volumes, use a named volume, or :rw for a folder that all cells share`;
}

function libraryRemedy(
  line: string,
  { plan: { key } }: NodeEvidence,
  { plan }: Evidence,
): string | undefined {
  if (!notLoaded.test(line)) return undefined;
  if (plan.network === undefined)
    return `on other machines, the image of containers.${key} must have libmesos`;
  return plan.libmesos === undefined
    ? "write libmesos: true under cluster:"
    : `check that containers.${key}.environment does not set MESOS_NATIVE_JAVA_LIBRARY`;
}

function addressRemedy(line: string, { plan }: NodeEvidence, evidence: Evidence): string | undefined {
  if (!unreachable.test(line)) return undefined;
  // A logger's name or a path says nothing about the address.
  const text = line.replace(/\b(?:org|com|io)\.[\w.$]+|mesos-matrix/g, "");
  // It may be waiting for another of the user's containers, as Kafka does for a ZooKeeper of its own.
  const words = new Set(text.match(/[\w.-]+/g));
  const isAboutPeer = nodesWithRole(evidence, "user").some(
    ({ plan: { key, address, aliases = [] } }) =>
      key !== plan.key && [key, address, ...aliases].some((one) => words.has(one)),
  );
  // The address is right if a framework has subscribed, and a fault refuses connections on purpose.
  const { outcome, faults = [], drill } = evidence.test ?? {};
  if (isAboutPeer || outcome?.contact === "framework" || faults.length > 0 || drill !== undefined)
    return undefined;
  const hasHost = (value: string): boolean => {
    const [, host, port = ""] = /([\w.-]+):(5050|2181)\b/.exec(value) ?? [];
    return host !== undefined && words.has(host) && (!/^(?:localhost|[\d.]+)$/.test(host) || words.has(port));
  };
  const [variable, value = plan.argv.find(hasHost) ?? ""] =
    Object.entries(plan.env).find(([key, one]) => !key.startsWith("MESOS_MATRIX_") && hasHost(one)) ?? [];
  const zooKeeper = value === "" || value.includes("zk://") ? "ZK" : "ZK_SERVERS";
  const about = `${text} ${value}`;
  const name = aboutZooKeeper.test(about) ? zooKeeper : aboutMesos.test(about) ? "MASTER" : undefined;
  if (name === undefined) return undefined;
  const key =
    variable === undefined
      ? plan.argv.some(hasHost)
        ? "command"
        : "environment"
      : `environment.${oneLine(variable, 60)}`;
  return `give it the address \${MESOS_MATRIX_${name}} in containers.${plan.key}.${key}`;
}
