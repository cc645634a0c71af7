import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import type { ReadinessNode } from "../../../core/model/plan";
import { resumeProgram, stopProgram } from "../../../core/readiness/rollout/keeper";
import { eventually, leaderOf, type Framework, type Json, type Offer } from "../../helpers/framework";

/** The context that each scenario receives. */
export interface Place {
  readonly framework: Framework;
  readonly masters: readonly string[];
  /** The cluster's name, which prefixes its container names. */
  readonly cluster: string;
  /** A Docker image that contains Python and is already on the Docker engine. */
  readonly image: string;
  /** The URL of a file for tasks to download. The file contains the text `fetched`. */
  readonly uri: string;
}

/** The scenarios that run on every release, keyed by their column heading in the release table. */
export const scenes: Readonly<Record<string, (place: Place) => Promise<void>>> = {
  task: async ({ framework }) => {
    await framework.launch((offer) => launch(task("task", offer, "echo hello")));
    await framework.reached("task", "TASK_FINISHED");
  },
  "task group": async ({ framework }) => {
    await framework.launch((offer) => ({
      type: "LAUNCH_GROUP",
      launch_group: {
        executor: {
          type: "DEFAULT",
          executor_id: { value: "group" },
          framework_id: framework.id,
          resources: some(),
        },
        task_group: { tasks: [task("left", offer, "sleep 1"), task("right", offer, "sleep 1")] },
      },
    }));
    await framework.reached("left", "TASK_FINISHED");
    await framework.reached("right", "TASK_FINISHED");
  },
  URI: async ({ framework, uri }) => {
    await framework.launch((offer) => {
      const { command, ...rest } = task("uri", offer, "grep -x fetched file.txt");
      return launch({ ...rest, command: { ...(command as Json), uris: [{ value: uri }] } });
    });
    await framework.reached("uri", "TASK_FINISHED");
  },
  "failed health check": async ({ framework }) => {
    const check = {
      ...{ type: "COMMAND", command: { value: "exit 1" } },
      ...{ delay_seconds: 0, interval_seconds: 0.5, grace_period_seconds: 0, consecutive_failures: 2 },
    };
    await framework.launch((offer) => launch({ ...task("sick", offer, "sleep 600"), health_check: check }));
    await framework.reached("sick", "TASK_RUNNING", ({ healthy }) => healthy === false);
    await eventually("the end of the unhealthy task", () =>
      Promise.resolve(
        framework.updates.find((one) => one.task_id.value === "sick" && /FAILED|KILLED/.test(one.state)),
      ),
    );
  },
  "Docker task, HOST": async (place) => {
    await serves(place, "host", 31001, { network: "HOST" });
  },
  "Docker task, BRIDGE": async (place) => {
    const port_mappings = [{ host_port: 31002, container_port: 8000, protocol: "tcp" }];
    await serves(place, "bridge", 31002, { network: "BRIDGE", port_mappings }, 8000);
  },
  "agent restarted, its task alive": async ({ framework, masters, cluster }) => {
    // Restart only the program, because the executors would end with its container.
    for (const agent of ["agent-1", "agent-2"]) {
      const node = { container: `${cluster}-${agent}` } as ReadinessNode;
      await stopProgram(node, undefined);
      await resumeProgram(node, undefined);
    }
    await eventually("both agents to register again", async () => {
      const answer = await fetch(`http://${await leaderOf(masters)}/master/slaves`);
      const { slaves } = (await answer.json()) as { slaves: Json[] };
      return slaves.filter((one) => one.active === true && "reregistered_time" in one).length === 2;
    });
    // The master would answer a reconciliation from its own memory. Only a live executor can report a kill.
    await framework.call({ type: "KILL", kill: { task_id: { value: "bridge" } } });
    assert.equal((await framework.reached("bridge", "TASK_KILLED")).source, "SOURCE_EXECUTOR");
  },
  "leader killed": async ({ framework, masters, cluster }) => {
    const leader = await leaderOf(masters);
    const names = docker("ps", "--filter", `name=${cluster}-master-`, "--format", "{{.Names}}").split("\n");
    const killed = names.find((name) => docker("inspect", name).includes(`"${leader.split(":")[0] ?? ""}"`));
    assert.ok(killed !== undefined, `no container for ${leader} among ${names.join()}`);
    docker("kill", killed);
    const others = masters.filter((one) => one !== leader);
    await eventually("another leader", async () => (await leaderOf(others)) !== leader);
    await framework.subscribe();
    await framework.launch((offer) => launch(task("after", offer, "echo hello")));
    await framework.reached("after", "TASK_FINISHED");
  },
};

/**
 * Starts a server in a Docker task, and queries it at the agent's address, which is what Marathon and
 * Mesos-DNS advertise.
 */
async function serves(
  { framework, image }: Place,
  name: string,
  port: number,
  network: Json,
  listen = port,
): Promise<void> {
  const resources = [
    ...some(),
    { name: "ports", type: "RANGES", ranges: { range: [{ begin: port, end: port }] } },
  ];
  const offer = await framework.launch((one) =>
    launch({
      ...task(name, one, `exec python3 -m http.server ${listen}`),
      resources,
      container: { type: "DOCKER", docker: { image, ...network } },
    }),
  );
  await framework.reached(name, "TASK_RUNNING");
  await eventually(
    `a response from ${offer.hostname}:${port}`,
    async () =>
      (await fetch(`http://${offer.hostname}:${port}/`, { signal: AbortSignal.timeout(2000) })).status ===
      200,
  );
}

function launch(info: Json): Json {
  return { type: "LAUNCH", launch: { task_infos: [info] } };
}

function task(name: string, offer: Offer, command: string): Json {
  return {
    ...{ name, task_id: { value: name }, agent_id: offer.agent_id, resources: some() },
    command: { value: command },
  };
}

function some(): Json[] {
  const amounts = { cpus: 0.1, mem: 32, disk: 8 };
  return Object.entries(amounts).map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } }));
}

export function docker(...args: readonly string[]): string {
  return execFileSync("docker", args, {
    encoding: "utf8",
    timeout: 60_000,
    stdio: ["ignore", "pipe", "pipe"],
  }).trim();
}
