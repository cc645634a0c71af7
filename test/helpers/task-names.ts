import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { patient, root } from "./harness";
import { eventually } from "./mesos";
import { split } from "./service-steps";

// In hexadecimal, the program passes through Marathon, Compose's variables and a shell unchanged.
const program = readFileSync(path.join(root, "test/fixtures/task-names/probe.pl")).toString("hex");
export const probe = ["perl", "-e", "eval pack q(H*), shift; die $@ if $@", program];

const networks = { command: undefined, hosted: "HOST", bridged: "BRIDGE" } as const;

/** Returns a cluster with every service, in which each agent has a probe in every kind of task. */
export function probedCluster(agents: number, image: string): object {
  const app = ([name, network]: [string, string | undefined]): object => ({
    ...{ id: `/${name}`, cpus: 0.1, mem: 64, instances: agents, constraints: [["hostname", "UNIQUE"]] },
    cmd: `exec perl -e '${probe[2]}' ${program} serve ${network === "BRIDGE" ? 8000 : "$PORT0"} ${name}`,
    healthChecks: [{ protocol: "HTTP", path: "/", gracePeriodSeconds: 120, intervalSeconds: 2 }],
    ...(network === undefined
      ? { labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: "load-balancer.mesos" } }
      : {
          container: {
            type: "DOCKER",
            docker: {
              image,
              network,
              ...(network === "BRIDGE" && { portMappings: [{ containerPort: 8000 }] }),
            },
          },
        }),
  });
  return {
    mesos: { version: "1.11.0", image: "apache" },
    timings: "fast",
    masters: { flags: patient },
    agents: [{ count: agents, containerizers: "docker,mesos", resources: "cpus:1;mem:512" }],
    marathon: { version: "1.7.216", image: "simulator" },
    mesosDns: "0.6.0",
    loadBalancer: { image: "haproxy" },
    containers: { own: { image, command: ["sleep", "infinity"], init: true } },
    apps: Object.entries(networks).map(app),
  };
}

export interface ProbedScene {
  readonly endpoints: Endpoints;
  /** Runs `docker` on the first host. */
  readonly docker: (args: readonly string[]) => Promise<string>;
  /** A question about a name outside the cluster's domain, and its answer. */
  readonly otherName: readonly [question: string, answer: string];
}

/** Answers questions of probe.pl from inside one kind of caller. */
export type Caller = (questions: readonly string[]) => Promise<string[]>;

/**
 * Declares the table of callers and targets. The last test stops Mesos-DNS.
 * @param more further callers, by title
 */
export function nameSteps(scene: () => ProbedScene, more: Readonly<Record<string, Caller>> = {}): void {
  const inContainer: Caller = async (questions) => {
    const { docker, endpoints } = scene();
    return (await docker(["exec", `${endpoints.cluster}-own`, ...probe, ...questions])).trim().split("\n");
  };
  const inTask =
    (app: string): Caller =>
    (questions) =>
      inContainer(questions.map((question) => `app/${app}/${question}`));
  const callers = {
    "the user's container": inContainer,
    "a command task": inTask("command"),
    "a HOST task": inTask("hosted"),
    "a BRIDGE task": inTask("bridged"),
    ...more,
  };

  const targets = (): (readonly [question: string, answer: RegExp])[] => {
    const { leader, marathon, loadBalancer, zookeeper } = scene().endpoints;
    const port = (address = ""): string => split(address)[1];
    return [
      [`http/leader.mesos/${port(leader.address)}/version`, /"version":"1\.11\.0"/],
      [`http/master.mesos/${port(leader.address)}/version`, /"version":"1\.11\.0"/],
      [`zookeeper/zookeeper-1.mesos/${new URL(zookeeper).port}`, /^Zookeeper version/],
      [`http/marathon.mesos/${port(marathon?.leader?.address)}/ping`, /^"?pong"?$/],
      [`http/load-balancer.mesos/${port(loadBalancer?.address)}`, /^command$/],
      ...Object.keys(networks).flatMap((app) => [
        [`app/${app}`, new RegExp(`^${app}$`)] as const,
        [`address/${app}.marathon.mesos`, /^\d+\.\d+\.\d+\.\d+/] as const,
      ]),
    ];
  };

  before(async () => {
    // `up` waits for an app's name, but not for the records of all its tasks, or for the load balancer's routes.
    const [balanced = ""] = targets().find(([question]) => question.includes("load-balancer")) ?? [];
    await eventually("the load balancer's route", 60, async () =>
      (await inContainer([balanced])).includes("command") ? true : undefined,
    );
  });

  for (const [title, ask] of Object.entries(callers))
    it(`lets ${title} reach every service and every kind of task by name`, async () => {
      const rows = targets();
      const answers = await ask(rows.map(([question]) => question));
      const wrong = rows.flatMap(([question, expected], i) =>
        expected.test(answers[i] ?? "") ? [] : `${question}: ${answers[i]}`,
      );
      assert.deepEqual(wrong, []);
    });

  it("resolves other names in every caller while Mesos-DNS is down", async () => {
    const { docker, endpoints, otherName } = scene();
    const [question, expected] = otherName;
    const tasks = await fetchTasks(inContainer, endpoints);
    await docker(["stop", "--time", "0", `${endpoints.cluster}-mesos-dns`]);
    const answers = await inContainer([question, ...tasks.map((task) => `http/${task}/${question}`)]);
    for (const ask of Object.values(more)) answers.push(...(await ask([question])));
    const callerCount = 1 + endpoints.agents.length * 3 + Object.keys(more).length;
    assert.deepEqual(answers, Array(callerCount).fill(expected));
  });
}

/** Lists each task as `address/port`, which works without Mesos-DNS. */
async function fetchTasks(ask: Caller, { marathon }: Endpoints): Promise<string[]> {
  const [text = ""] = await ask([
    `http/${split(marathon?.leader?.address ?? "").join("/")}/v2/apps?embed=apps.tasks`,
  ]);
  const { apps } = JSON.parse(text) as { apps: { tasks: { host: string; ports: number[] }[] }[] };
  return apps.flatMap(({ tasks }) => tasks).map(({ host, ports }) => `${host}/${ports[0]}`);
}
