// A test command that sends a value in every place that can hold one, and prints them all before it does.
import { createHash } from "node:crypto";
import { type EventEmitter, on, once } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { packageRoot } from "../../core/system/paths";

const places = [
  ...(["variable", "secretVariable", "label", "frameworkLabel", "portLabel", "reservation"] as const),
  ...(["data", "message", "parameter", "user", "password", "query", "header"] as const),
  ...(["masterQuery", "agentQuery", "ofTest", "ofAgent"] as const),
];

export interface Planted {
  readonly name: string;
  readonly value: string;
}
type AllPlanted = Readonly<Record<(typeof places)[number], Planted>>;

/** Returns a random name and a random value for each place. Each value has characters that a URL must encode. */
export function plantedValues(seed: number): AllPlanted {
  const planted = places.map((place) => {
    const random = createHash("sha256").update(`${seed} ${place}`).digest("hex");
    return [
      place,
      { name: `N${random.slice(0, 8)}`, value: `${random.slice(8, 18)}/+${random.slice(18, 28)}` },
    ];
  });
  return Object.fromEntries(planted) as AllPlanted;
}

interface Connection extends EventEmitter {
  run(): Promise<void>;
  call(type: string, contents: object): Promise<void>;
  teardown(): Promise<void>;
}

interface Offer {
  readonly id: object;
  readonly agent_id: { readonly value: string };
  readonly url: { readonly address: { readonly ip: string; readonly port: number } };
}

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const scalar = (name: string, value: number): object => ({ name, type: "SCALAR", scalar: { value } });
const label = ({ name, value }: Planted): object => ({ key: name, value });
const query = ({ name, value }: Planted): string => `${name}=${encodeURIComponent(value)}`;

function tasks(planted: AllPlanted): Record<string, object> {
  const { variable, secretVariable, user, password } = planted;
  const variables = [
    variable,
    {
      name: secretVariable.name,
      type: "SECRET",
      secret: { type: "VALUE", value: { data: btoa(secretVariable.value) } },
    },
    ...Object.entries({ STAGE: "production", DEBUG: "true", SHOWN: "shown-in-reports" }).map(
      ([name, value]) => ({ name, value }),
    ),
  ];
  const login = [user, password].map(({ value }) => encodeURIComponent(value)).join(":");
  return {
    "billing-api.1": {
      command: {
        value: `env; echo $${variable.name} $STAGE $DEBUG $SHOWN; echo $${variable.name} | base64 >&2; exit 1`,
        environment: { variables },
      },
      labels: { labels: [label(planted.label), { key: "app", value: "billing-api" }] },
      discovery: {
        visibility: "FRAMEWORK",
        ports: { ports: [{ number: 80, labels: { labels: [label(planted.portLabel)] } }] },
      },
      data: btoa(planted.data.value),
    },
    "fetches.1": {
      command: { value: "true", uris: [{ value: `http://${login}@127.0.0.1:9/a?${query(planted.query)}` }] },
    },
    "docker.1": {
      command: { value: "true" },
      container: { type: "DOCKER", docker: { image: "none", parameters: [label(planted.parameter)] } },
    },
  };
}

async function main(planted: AllPlanted): Promise<void> {
  const master = process.env.MESOS_MATRIX_MASTER ?? "";
  const example = createRequire(`${packageRoot}/`)("./examples/node-framework/connection") as {
    Connection: new (masters: string[], info: object) => Connection;
  };
  const info = { name: "planter", user: "root", labels: { labels: [label(planted.frameworkLabel)] } };
  const connection = new example.Connection([master], info);
  void connection.run();
  const [{ offers }] = (await once(connection, "OFFERS")) as [{ offers: [Offer] }];
  const [{ id, agent_id, url }] = offers;
  for (const [place, { value }] of Object.entries(planted)) print(`${place}: ${value}`);

  const updates = on(connection, "UPDATE") as AsyncIterable<[{ status: Record<string, unknown> }]>;
  const resources = [scalar("cpus", 0.1), scalar("mem", 32)];
  const task_infos = Object.entries(tasks(planted)).map(([value, task]) => ({
    ...{ name: "task", task_id: { value }, agent_id, resources },
    ...task,
  }));
  await connection.call("ACCEPT", {
    offer_ids: [id],
    operations: [{ type: "LAUNCH", launch: { task_infos } }],
  });
  await connection.call("MESSAGE", {
    agent_id,
    executor_id: { value: "none" },
    data: btoa(planted.message.value),
  });
  const headers = { [planted.header.name]: planted.header.value };
  await fetch(`http://${master}/state?${query(planted.masterQuery)}`, { headers });
  await fetch(`http://${url.address.ip}:${url.address.port}/state?${query(planted.agentQuery)}`);
  const reservations = [{ type: "DYNAMIC", role: "a", labels: { labels: [label(planted.reservation)] } }];
  const form = {
    slaveId: agent_id.value,
    resources: JSON.stringify([{ ...scalar("cpus", 0.1), reservations }]),
  };
  await fetch(`http://${master}/reserve`, { method: "POST", body: new URLSearchParams(form) });

  const ended = new Set<string>();
  for await (const [{ status }] of updates) {
    const { task_id, uuid, state } = status;
    print(JSON.stringify(status));
    if (uuid !== undefined) await connection.call("ACKNOWLEDGE", { agent_id, task_id, uuid });
    if (
      !/STARTING|RUNNING/.test(String(state)) &&
      ended.add(JSON.stringify(task_id)).size === task_infos.length
    )
      break;
  }
  await connection.teardown();
}

if (require.main === module) void main(JSON.parse(readFileSync(process.argv[2] ?? "", "utf8")) as AllPlanted);
