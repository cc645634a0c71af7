import { statSync } from "node:fs";
import * as path from "node:path";
import { Decoder } from "../automation/observation/recorder/capture/decoder";
import { ExchangeRecord } from "../automation/observation/recorder/capture/record";
import { execute, row, scratchFolder } from "./common";
import { eventChunk, http, streamHead, TcpPackets } from "./packets";

/**
 * `npm run bench -- record` measures what it costs to turn the packets of a framework with many tasks into a record.
 * The packets are generated, which quickly shows how the cost grows; tasks/main.ts measures real ones. Each size runs
 * in a process of its own, so that its peak memory can be read.
 */
const sizes = [2500, 5000, 10_000, 20_000];
const master = "10.0.0.2:5050";
const id = (suffix: string): object => ({ value: `6f1c2b9e-51d4-4c0e-9d57-0a8b3e7c41f2-${suffix}` });
const resources = ["cpus", "mem", "disk"].map((name) => ({ name, type: "SCALAR", scalar: { value: 1 } }));

/** Yields the packets of each task: an offer, a launch and three acknowledged updates. Each call has its own connection. */
function* framework(tasks: number): Generator<Buffer[]> {
  const framework_id = id("0000");
  const agent_id = id("S0");
  const stream = new TcpPackets("10.0.0.1:1000", master);
  let calls = 0;
  const call = (body: object): Buffer[] => {
    const one = new TcpPackets(`10.0.0.1:${32_768 + (calls % 28_000)}`, master, calls++ * 10_000);
    const headers = {
      Host: master,
      Accept: "application/json",
      "Mesos-Stream-Id": "3164b248-0bc2-461e-831c-420e45788ff1",
    };
    const request = http("POST /api/v1/scheduler", { framework_id, ...body }, headers);
    return [...one.open(), ...one.send(request), ...one.reply(http("HTTP/1.1 202 Accepted")), ...one.close()];
  };
  yield [
    ...stream.open(),
    ...stream.send(http("POST /api/v1/scheduler", { type: "SUBSCRIBE" })),
    ...stream.reply(streamHead()),
  ];
  for (let n = 0; n < tasks; n++) {
    const offer = id(`O${n}`);
    const task_id = { value: `task-${n}` };
    const offers = [{ id: offer, framework_id, agent_id, hostname: "agent-1", resources }];
    // Each task has values of its own, which the filter must then search all later messages for.
    const variables = [
      { name: "STAGE", value: "production" },
      { name: "TOKEN", value: `token-${n}-of-the-job` },
    ];
    const command = { value: `sleep 1 # ${n}`, environment: { variables } };
    const labels = { labels: [{ key: "trace", value: `9a41c7d0-77e1-4b0c-${n}` }] };
    const task = { name: "work", task_id, agent_id, resources, command, labels };
    const operations = [{ type: "LAUNCH", launch: { task_infos: [task] } }];
    const packets = [
      ...stream.reply(eventChunk({ type: "OFFERS", offers: { offers } })),
      ...call({ type: "ACCEPT", accept: { offer_ids: [offer], operations } }),
    ];
    for (const state of ["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED"]) {
      const uuid = Buffer.from(`${state}${n}`.slice(-16)).toString("base64");
      const container_status = {
        container_id: id(`C${n}`),
        network_infos: [{ ip_addresses: [{ ip_address: "10.0.1.1" }] }],
      };
      const status = {
        task_id,
        state,
        source: "SOURCE_EXECUTOR",
        agent_id,
        executor_id: task_id,
        timestamp: 1.7e9 + n,
        uuid,
        container_status,
      };
      packets.push(
        ...stream.reply(eventChunk({ type: "UPDATE", update: { status } })),
        ...call({ type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } }),
      );
    }
    yield packets;
  }
}

function measure(tasks: number, file: string): string {
  const record = new ExchangeRecord({ file, secrets: ["a declared secret"] });
  record.begin({ masters: "1.11.0", agents: ["1.11.0"] });
  let lines = 0;
  const decoder = new Decoder({
    nodes: [master],
    definitions: () => Promise.reject(new Error("not needed")),
    onLine: (line, wire) => {
      lines++;
      record.add(line, wire);
    },
  });
  decoder.isOpen = true;
  const sink = decoder.packetsOf("master-1", master);
  let microseconds = 0;
  const timed = (work: () => unknown): void => {
    const before = process.cpuUsage();
    work();
    const { user, system } = process.cpuUsage(before);
    microseconds += user + system;
  };
  const batch: Buffer[] = [];
  const decode = (): void => {
    for (const packet of batch.splice(0)) sink.add(packet, Date.now());
    decoder.release(Infinity);
    record.flush();
  };
  // A cell decodes what has arrived five times a second.
  for (const packets of framework(tasks)) if (batch.push(...packets) > 1000) timed(decode);
  timed(decode);
  timed(() => record.end(new Date().toISOString()));
  if (lines !== 2 + 12 * tasks) throw new Error(`${lines} lines for ${tasks} tasks`);
  const megabytes = [process.resourceUsage().maxRSS / 1024, statSync(file).size / 2 ** 20];
  return row(
    `${tasks}`,
    `${lines}`,
    (microseconds / 1e6).toFixed(1),
    ...megabytes.map((value) => value.toFixed(0)),
  );
}

async function main([tasks, file]: readonly string[]): Promise<void> {
  if (file !== undefined) return void process.stdout.write(`${measure(Number(tasks), file)}\n`);
  using folder = scratchFolder();
  process.stdout.write(`${row("Tasks", "Messages", "CPU seconds", "Peak memory, MB", "File, MB")}\n`);
  process.stdout.write(`${row("---", "---", "---", "---", "---")}\n`);
  for (const size of sizes)
    process.stdout.write(
      (await execute(process.execPath, [__filename, `${size}`, path.join(folder.path, "record")])).stdout,
    );
}

void main(process.argv.slice(2));
