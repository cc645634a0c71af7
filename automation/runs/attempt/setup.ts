import { readFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { sum } from "../../../core/base/collections";
import { usesDocker } from "../../../core/model/spec/nodes";
import { writableMounts } from "../../../core/config/containers/shared-folders";
import type { ClusterSpec, TestSpec } from "../../../core/model/spec/spec";
import { count } from "../../../core/base/text";
import { shellWord } from "../../../core/base/shell";
import type { PreparedCluster } from "../../../core/model/cluster-change";
import { usesTls } from "../../../core/model/scheme";
import { ownParts, type Setup } from "../../report/run-report";
import { packageVersion } from "../../../core/system/paths";
import { selectedMachine } from "../../../core/system/machine-selection";
import { hasCgroupView } from "../../../core/model/node-settings";

const places = { local: "on one machine", ssh: "on ssh hosts", gcp: "on Google Cloud" };

/** Describes what a cell's test runs with, for readers who have neither the matrix file nor the machine. */
export function cellSetup(
  prepared: PreparedCluster,
  { command, service, env, mounts = [] }: TestSpec,
): Setup {
  const { containers } = prepared.spec;
  const mounted = [...writableMounts(prepared.spec), ...mounts.filter(({ readOnly }) => !readOnly)];
  // On another machine, each cell writes to its own copy.
  const writable = selectedMachine() === undefined ? mounted : [];
  const addressIn = Object.entries(env).flatMap(([name, value]) =>
    typeof value === "string" && /\$\{MESOS_MATRIX_(?:MASTER|ZK|LEADER)/.test(value) ? name : [],
  );
  return {
    project: path.basename(process.cwd()),
    command:
      service !== undefined && command.length === 0
        ? `the service ${service.name}`
        : command.map(shellWord).join(" "),
    cluster: shapeOf(prepared),
    system: `${systemName()}${os.type()} ${os.release()}, ${os.machine()}`,
    tool: packageVersion(),
    ownParts: ownPartsOf(prepared),
    ...(containers && { containers: containers.map(({ name }) => name) }),
    ...(service && { service: service.name }),
    ...(addressIn.length > 0 && { addressIn }),
    ...(writable.length > 0 && { writable: [...new Set(writable.map(({ source }) => shownPath(source)))] }),
  };
}

/** A path in the project is shown as the user wrote it. */
function shownPath(source: string): string {
  const relative = path.relative(process.cwd(), source);
  return relative.split(path.sep)[0] === ".." ? source : `./${relative}`;
}

function shapeOf({ spec, plan }: PreparedCluster): string {
  const agents = sum(spec.agents.map((group) => group.count));
  const nodes = `${count(spec.masters.count, "master")}, ${count(agents, "agent")} and ${count(spec.zookeeper.count, "ZooKeeper server")}`;
  const features = Object.entries({
    TLS: usesTls(plan),
    authentication: spec.authentication === true,
    "the Docker containerizer": spec.agents.some((group) => usesDocker(spec, group)),
    Marathon: spec.marathon !== undefined,
    "shortened timeouts": spec.timings === "fast",
  }).flatMap(([name, isOn]) => (isOn ? [name] : []));
  return `${nodes} in containers ${places[spec.target.kind]}${features.length === 0 ? "" : `; ${features.join(", ")}`}`;
}

function ownPartsOf({ spec, plan }: PreparedCluster): Setup["ownParts"] {
  // A default source may have fallen back to `apache`, which only the resolved image shows.
  const runsOurExecutors = ({ image }: ClusterSpec["agents"][number], g: number): boolean =>
    image.kind === "apache" || /^mesos-matrix\/apache\b/.test(plan.images[`agents[${g}]`]?.reference ?? "");
  const used: Record<Setup["ownParts"][number], boolean> = {
    simulator: [spec.masters, ...spec.agents].some(({ image }) => image.kind === "simulator"),
    executors: spec.agents.some(runsOurExecutors),
    "java-binding":
      spec.libmesos !== undefined || spec.agents.some((one, g) => one.java && runsOurExecutors(one, g)),
    "cgroup-view": plan.containers.some(hasCgroupView),
    marathon: spec.marathon?.image.kind === "simulator",
  };
  return ownParts.filter((part) => used[part]);
}

/** The distribution's name followed by a comma, or nothing if the system does not state one. */
function systemName(): string {
  try {
    const name = /^PRETTY_NAME="?([^"\n]+)/m.exec(readFileSync("/etc/os-release", "utf8"))?.[1];
    return name === undefined ? "" : `${name}, `;
  } catch {
    return "";
  }
}
