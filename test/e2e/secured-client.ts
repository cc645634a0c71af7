// A cell's test that runs a task group with a command health check, and a Docker task of the image in its argument.
import { on, once, type EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { packageRoot } from "../../automation/system/paths";

interface Connection extends EventEmitter {
  run(): Promise<void>;
  call(type: string, contents: object): Promise<void>;
  teardown(): Promise<void>;
}

interface Status {
  readonly task_id: { readonly value: string };
  readonly state: string;
  readonly healthy?: boolean;
  readonly message?: string;
  readonly uuid?: string;
}

const resources = Object.entries({ cpus: 0.1, mem: 64, disk: 8 }).map(([name, value]) => ({
  ...{ name, type: "SCALAR" },
  scalar: { value },
}));

async function main(image: string): Promise<void> {
  const { MESOS_MATRIX_MASTER: master = "", MESOS_MATRIX_PRINCIPAL: principal } = process.env;
  const example = createRequire(`${packageRoot}/`)("./examples/node-framework/connection") as {
    Connection: new (masters: string[], info: object) => Connection;
  };
  const connection = new example.Connection([master], { name: "executors", user: "root", principal });
  void connection.run();
  const [{ offers }] = (await once(connection, "OFFERS")) as [{ offers: [Record<string, object>] }];
  const [{ id, agent_id, framework_id }] = offers;
  const task = (name: string, value: string): object => ({
    ...{ name, agent_id, resources },
    ...{ task_id: { value: name }, command: { value } },
  });
  const health_check = { type: "COMMAND", command: { value: "true" }, delay_seconds: 0, interval_seconds: 1 };
  const launch_group = {
    executor: { type: "DEFAULT", executor_id: { value: "group" }, framework_id, resources },
    task_group: { tasks: [{ ...task("grouped", "sleep 600"), health_check }] },
  };
  const launch = {
    task_infos: [{ ...task("docker", "true"), container: { type: "DOCKER", docker: { image } } }],
  };
  const updates = on(connection, "UPDATE") as AsyncIterable<[{ status: Status }]>;
  const operations = [
    { type: "LAUNCH_GROUP", launch_group },
    { type: "LAUNCH", launch },
  ];
  await connection.call("ACCEPT", { offer_ids: [id], operations });
  const awaited = new Set(["grouped", "docker"]);
  for await (const [{ status }] of updates) {
    const { task_id, state, healthy, message = "", uuid } = status;
    if (uuid !== undefined) await connection.call("ACKNOWLEDGE", { task_id, agent_id, uuid });
    if (!/STARTING|RUNNING|FINISHED/.test(state)) throw new Error(`${task_id.value}: ${state} ${message}`);
    if (healthy === true || state === "TASK_FINISHED") awaited.delete(task_id.value);
    if (awaited.size === 0) break;
  }
  await connection.teardown();
}

// An unhandled rejection ends the process with the error and exit code 1.
void main(process.argv[2] ?? "");
