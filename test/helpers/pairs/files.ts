// The cluster or matrix file of a configuration, and its options for `run`.
import { localBase } from "../../../core/images/debian-base";
import { patient } from "../harness";
import { verifiedMatrixFile } from "../matrix-file";
import type { Configuration } from "./features";

const declared = { PASSWORD: { secret: { env: "PAIRS_PASSWORD" } } };

/** A sweep runs only these steps: one for each cell. */
const steps = ["after ACCEPT", "before UPDATE TASK_RUNNING"];

export const cellCount = ({ command }: Configuration): number => (command === "shards" ? 2 : 1);

export const mastersVersion = ({ mesos }: Configuration): string => (mesos === "mixed" ? "1.11.0" : mesos);

export function drillOf({ disturbance }: Configuration): string | undefined {
  if (disturbance === "none" || disturbance === "upgrade") return undefined;
  return disturbance === "sweep" ? "message-lost" : disturbance;
}

/** The newest release has nothing to upgrade to, so it is downgraded. */
export function upgradeOf({ disturbance, mesos }: Configuration): string | undefined {
  if (disturbance !== "upgrade") return undefined;
  return mesos === "1.11.0" ? "1.8.1" : "1.11.0";
}

export function clusterText(chosen: Configuration, name: string): string {
  const cluster = { mesos: { version: mastersVersion(chosen), image: "apache" }, ...clusterOf(chosen) };
  return JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", name, cluster });
}

export function matrixText(chosen: Configuration): string {
  const drill = drillOf(chosen);
  const upgrade = upgradeOf(chosen);
  const isSweep = chosen.disturbance === "sweep";
  return verifiedMatrixFile({
    versions: [mastersVersion(chosen)],
    axes: cellCount(chosen) > 1 && !isSweep ? { "masters.env.TWIN": ["a", "b"] } : {},
    cluster: clusterOf(chosen),
    command: ["./node", "test.js"],
    test: {
      ...{ timeout: "8m", junit: "junit.xml", env: declared },
      ...(chosen.testRunsIn === "image" && { image: localBase }),
      ...(chosen.testRunsIn === "service" && { service: "sut" }),
      ...(drill !== undefined && { drill: { name: drill, when: isSweep ? "every" : "task" } }),
      ...(upgrade !== undefined && { upgrade: { to: upgrade, after: "10s" } }),
    },
  });
}

export function runOptions(chosen: Configuration): string[] {
  const only = chosen.disturbance === "sweep" ? steps.slice(0, cellCount(chosen)) : [];
  return [
    ...["--keep", chosen.keep],
    ...(chosen.command === "reuse" ? ["--reuse"] : []),
    ...(chosen.ending === "flaky" ? ["--retry", "1"] : []),
    ...(chosen.strict === "on" ? ["--strict"] : []),
    ...only.flatMap((step) => ["--only", `when=${step}`]),
  ];
}

/** A Compose file as Mesos projects have them. Its framework knows the master by the name of that service. */
export function composeText(chosen: Configuration): string {
  const zk = "zk://zk:2181/mesos";
  const services = {
    zk: { image: "zookeeper:3.4" },
    "mesos-master": {
      image: "mesosphere/mesos-master:1.7.1",
      environment: { MESOS_ZK: zk, MESOS_QUORUM: "1" },
    },
    "mesos-agent": {
      image: "mesosphere/mesos-slave:1.7.1",
      privileged: true,
      environment: { MESOS_MASTER: zk },
    },
    ...servicesOf(chosen, { environment: { MASTER: "mesos-master:5050" }, depends_on: ["mesos-master"] }),
  };
  return JSON.stringify({ services });
}

function clusterOf(chosen: Configuration): Record<string, unknown> {
  const { mesos, masters, tls, authentication, tasks, container, containersIn } = chosen;
  const agent = {
    resources: "cpus:1;mem:512",
    // On a busy machine, an executor needs more than Mesos' two seconds to find its restarted agent.
    flags: { executor_reregistration_timeout: "8secs" },
    ...(mesos === "mixed" && { version: "1.4.3" }),
    ...(tasks === "docker" && { containerizers: "docker,mesos" }),
  };
  const containers =
    containersIn === "config"
      ? servicesOf(chosen, { environment: declared })
      : { file: "compose.yaml", ...(container !== "none" && { [container]: { environment: declared } }) };
  return {
    ...{ tls: tls === "on", authentication: authentication === "on" },
    ...{ timings: "default", readyTimeout: "4m" },
    masters: { count: Number(masters), flags: patient },
    agents: [agent],
    ...(Object.keys(containers).length > 0 && { containers }),
  };
}

function servicesOf({ container, testRunsIn }: Configuration, common: object): object {
  const service = {
    image: localBase,
    command: ["/node", "/app/service.js"],
    volumes: ["./node:/node", "./app:/app"],
    ...common,
    ports: ["8080"],
    healthcheck: { test: ["CMD", "bash", "-c", ": </dev/tcp/127.0.0.1/8080"] },
  };
  const sut = { image: localBase, working_dir: "/project", volumes: [".:/project:rw"], ...common };
  return { ...(container !== "none" && { [container]: service }), ...(testRunsIn === "service" && { sut }) };
}
