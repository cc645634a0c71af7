// The test of `npm run bench -- tasks`. Usage: node scheduler.js TASKS STATE_OF_THE_LAST_TASK
import { once } from "node:events";
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { RecordIoReader } from "../../automation/observation/recorder/capture/body";

interface Id {
  readonly value: string;
}
interface Offer {
  readonly id: Id;
  readonly agent_id: Id;
  readonly resources: readonly { readonly name: string; readonly scalar?: { readonly value: number } }[];
}
interface Event {
  readonly subscribed?: { readonly framework_id: Id };
  readonly offers?: { readonly offers: readonly Offer[] };
  readonly update?: { readonly status: { state: string; task_id: Id; agent_id: Id; uuid?: string } };
}

const { MESOS_MATRIX_SCHEME: scheme = "", MESOS_MATRIX_CA_FILE: authority = "" } = process.env;
const ca = authority === "" ? undefined : readFileSync(authority);

const cpusPerTask = 0.1;
const resources = Object.entries({ cpus: cpusPerTask, mem: 32 }).map(([name, value]) => ({
  name,
  type: "SCALAR",
  scalar: { value },
}));
const executor = {
  executor_id: { value: "idle" },
  command: { shell: false, value: "/usr/bin/python3", arguments: ["python3", "/bench/executor.py"] },
  resources,
};

async function main(tasks: number, lastState: string): Promise<void> {
  let launched = 0;
  let ended = 0;
  let subscription: { readonly framework_id: Id; readonly stream: string } | undefined;
  const call = async (type: string, content: object): Promise<http.IncomingMessage> => {
    const headers = {
      "Content-Type": "application/json",
      Accept: "application/json",
      ...(subscription && { "Mesos-Stream-Id": subscription.stream }),
    };
    const url = `${scheme}://${process.env.MESOS_MATRIX_MASTER ?? ""}/api/v1/scheduler`;
    const body = { framework_id: subscription?.framework_id, type, [type.toLowerCase()]: content };
    const sent = (ca ? https : http).request(url, { method: "POST", headers, ca }).end(JSON.stringify(body));
    const [response] = (await once(sent, "response")) as [http.IncomingMessage];
    if ((response.statusCode ?? 500) >= 300) throw new Error(`${type}: HTTP ${response.statusCode ?? ""}`);
    return type === "SUBSCRIBE" ? response : response.resume();
  };
  const accept = ({ id, agent_id, resources: offered }: Offer): Promise<unknown> => {
    const cpus = offered.find(({ name }) => name === "cpus")?.scalar?.value ?? 0;
    // The first launch also has to pay for the executor.
    const room = launched === 0 ? 1 : Math.floor(cpus / cpusPerTask + 1e-6);
    const task_infos = Array.from({ length: Math.min(room, tasks - launched) }, () => {
      const name = `task-${++launched}`;
      const data = Buffer.from(launched < tasks ? "TASK_FINISHED" : lastState).toString("base64");
      return { name, task_id: { value: name }, agent_id, resources, executor, data };
    });
    const operations = [{ type: "LAUNCH", launch: { task_infos } }];
    return call("ACCEPT", { offer_ids: [id], operations, filters: { refuse_seconds: 0 } });
  };

  const stream = await call("SUBSCRIBE", { framework_info: { user: "root", name: "many tasks" } });
  const records = new RecordIoReader();
  for await (const chunk of stream) {
    for (const { bytes } of records.add(chunk as Buffer) ?? []) {
      const { subscribed, offers, update } = JSON.parse(String(bytes)) as Event;
      if (subscribed) subscription = { ...subscribed, stream: String(stream.headers["mesos-stream-id"]) };
      for (const offer of offers?.offers ?? []) if (launched < tasks) await accept(offer);
      if (update === undefined) continue;
      const { state, task_id, agent_id, uuid } = update.status;
      if (uuid !== undefined) await call("ACKNOWLEDGE", { task_id, agent_id, uuid });
      if (state === "TASK_STARTING" || state === "TASK_RUNNING") continue;
      if (state !== "TASK_FINISHED") process.exitCode = 1;
      if (++ended === tasks) return;
    }
  }
  throw new Error("the master closed the subscription");
}

void main(Number(process.argv[2]), process.argv[3] ?? "TASK_FINISHED");
