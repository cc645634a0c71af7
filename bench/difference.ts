import { statSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { explainFailure } from "../automation/observation/difference/compare";
import { alignExchanges } from "../automation/observation/difference/rows";
import { readExchange, type Exchange } from "../automation/observation/exchange/message";
import { scratchFolder } from "./common";

/**
 * `npm run bench -- difference [TASKS ...]` measures the CPU time to read, compare and align two records, in which
 * only the last task ends differently. The records are generated, which quickly shows how the cost grows.
 */
const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [2500, 5000, 10_000, 20_000];

/** Fields that a real agent adds to every update. */
const status = {
  agent_id: { value: "6f1c2a34-0b1d-4e5f-8a9b-0c1d2e3f4a5b-S0" },
  executor_id: { value: "default" },
  source: "SOURCE_EXECUTOR",
  container_status: {
    container_id: { value: "0b1d2a34-6f1c-4e5f-8a9b-0c1d2e3f4a5b" },
    network_infos: [{ ip_addresses: [{ protocol: "IPv4", ip_address: "10.1.0.2" }] }],
    executor_pid: 100,
  },
};

function record(tasks: number, version: string, roles: "one" | "each", lastState: string): string {
  const lines: object[] = [{ kind: "header", format: 1, versions: { masters: version, agents: [version] } }];
  const add = (kind: string, type: string, more: object): void => {
    const id = lines.length;
    const at = new Date(lines.length).toISOString();
    lines.push({
      kind,
      id,
      at,
      master: "master-1",
      connection: 1,
      protocol: "json",
      type,
      framework: "F",
      ...more,
    });
  };
  const body = (type: string, content: object): object => ({ body: { type, [type.toLowerCase()]: content } });
  const event = (type: string, content: object): void =>
    add("event", type, { inReplyTo: 1, ...body(type, content) });
  const call = (type: string, content: object): void => {
    add("call", type, body(type, content));
    add("response", type, { inReplyTo: lines.length - 1, status: 202 });
  };
  const resources = ["cpus", "mem"].map((name) => ({ name, type: "SCALAR", scalar: { value: 1 } }));
  call("SUBSCRIBE", { framework_info: { name: "bench" } });
  event("SUBSCRIBED", { framework_id: { value: "F" } });
  for (let i = 0; i < tasks; i++) {
    const letters = String(i).replace(/\d/g, (digit) => "ghijklmnop".charAt(Number(digit)));
    const name = `job-${roles === "one" ? i : letters}`;
    const task_id = { value: name };
    event("OFFERS", { offers: [{ id: { value: `O${i}` }, agent_id: status.agent_id, resources }] });
    const task_infos = [{ name, task_id, resources, command: { value: "./work" } }];
    call("ACCEPT", { operations: [{ type: "LAUNCH", launch: { task_infos } }] });
    const states = [
      ...(version === "1.4.3" ? [] : ["STARTING"]),
      "RUNNING",
      i < tasks - 1 ? "FINISHED" : lastState,
    ];
    for (const state of states) {
      const uuid = String(lines.length);
      event("UPDATE", { status: { task_id, state: `TASK_${state}`, uuid, ...status } });
      call("ACKNOWLEDGE", { task_id, agent_id: status.agent_id, uuid });
    }
  }
  return [...lines, { kind: "end" }].map((line) => `${JSON.stringify(line)}\n`).join("");
}

function cpuSeconds<T>(work: () => T): [T, string] {
  const before = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(before);
  return [result, ((user + system) / 1e6).toFixed(2)];
}

function measure(folder: string, tasks: number, roles: "one" | "each"): string[] {
  const bad = path.join(folder, "failed");
  const good = path.join(folder, "passed");
  writeFileSync(bad, record(tasks, "1.11.0", roles, "FAILED"));
  writeFileSync(good, record(tasks, "1.4.3", roles, "FINISHED"));
  const read = (file: string): Exchange => readExchange(file) ?? { messages: [], gaps: [] };
  const [[failed, passed], reading] = cpuSeconds(() => [read(bad), read(good)] as const);
  const [{ findings }, comparing] = cpuSeconds(() =>
    explainFailure({ exchange: failed }, { exchange: passed }),
  );
  if (findings[0]?.text.includes("TASK_FAILED") !== true)
    throw new Error("the comparison missed the failed task");
  const [, aligning] = cpuSeconds(() => alignExchanges(failed, passed));
  const megabytes = (bytes: number): string => (bytes / 2 ** 20).toFixed(0);
  const peak = megabytes(process.resourceUsage().maxRSS * 1024);
  return [String(tasks), roles, megabytes(statSync(bad).size), reading, comparing, aligning, peak];
}

function main(): void {
  using folder = scratchFolder();
  const print = (cells: readonly string[]): void => {
    process.stdout.write(`${cells.map((cell) => cell.padStart(10)).join(" ")}\n`);
  };
  process.stdout.write("CPU seconds, with one name for all tasks or one for each:\n");
  print(["tasks", "names", "record MB", "read", "compare", "align", "peak MB"]);
  for (const tasks of sizes)
    for (const roles of ["one", "each"] as const) print(measure(folder.path, tasks, roles));
}

main();
