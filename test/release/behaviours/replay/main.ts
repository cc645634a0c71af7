import { execFileSync } from "node:child_process";
import { parseArgs } from "node:util";
import type { Json } from "../../../helpers/framework";
import { fileServer } from "../behaviour";
import { differences } from "./comparison";
import { play, type Replay } from "./player";
import { type AgentKind, fillIn, type Placeholders, type PlannedCase, readCases } from "./recordings";

/** The nodes of cluster.yaml. */
const agentNodes: Readonly<Record<AgentKind, string>> = {
  plain: "agent-1",
  restarted: "agent-2-1",
  docker: "agent-3-1",
  http: "agent-4-1",
};
const usage = "Usage: main.js FOLDER [--cases REGEXP] [--jobs N] [--times]\nSee images/mesos/README.md.\n";

/** Replays the recordings in a folder on the cluster given in the environment, and prints each difference. */
async function main(args: string[], env: NodeJS.ProcessEnv): Promise<number> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      cases: { type: "string", default: "" },
      jobs: { type: "string", default: "4" },
      times: { type: "boolean", default: false },
    },
  });
  const { MESOS_MATRIX_MASTER: master, MESOS_MATRIX_MESOS_VERSION: version = "" } = env;
  const [folder] = positionals;
  if (folder === undefined || master === undefined) {
    process.stderr.write(usage);
    return 2;
  }
  const cases = readCases(folder, version).filter(({ title }) => new RegExp(values.cases).test(title));
  const containerOf = (agent: AgentKind): string => `${env.MESOS_MATRIX_CLUSTER ?? ""}-${agentNodes[agent]}`;
  const inspect = ["inspect", "--format", "{{.Image}}", containerOf("plain")];
  const image = execFileSync("docker", inspect, { encoding: "utf8" }).trim();
  using files = await fileServer(env.MESOS_MATRIX_HOST_IP ?? "", "http");
  using ftp = await fileServer(env.MESOS_MATRIX_HOST_IP ?? "", "ftp");
  const same = new Set<PlannedCase>();

  const run = async (one: PlannedCase): Promise<void> => {
    const { recorded, ...definition } = one.definition;
    const placeholders: Placeholders = {
      files: files.url,
      ftp: ftp.url,
      image,
      port: 31_000 + cases.indexOf(one),
    };
    const notes: string[] = [];
    let found: string[];
    try {
      const filled = fillIn(definition, placeholders, (address) =>
        notes.push(`redirected ${address} to loopback`),
      );
      const replay = await play(
        { ...filled, recorded },
        { master, agent: one.agent, container: containerOf(one.agent) },
      );
      const expected = recorded.timeline.flatMap(({ status, resent }) =>
        resent === true || status === undefined ? [] : [status],
      );
      found = differences(expected, replay.updates as unknown as Json[], replay.agentIp);
      if (values.times) notes.push(...times(one, replay));
    } catch (error) {
      found = [`could not be run: ${error instanceof Error ? error.message : String(error)}`];
    }
    if (found.length === 0) same.add(one);
    const details = [...found, ...notes].map((line) => `    ${line}\n`).join("");
    process.stdout.write(`${found.length === 0 ? "same     " : "DIFFERENT"} ${one.title}\n${details}`);
  };

  const shared = inParallel(
    cases.filter(({ alone }) => !alone),
    Number(values.jobs),
    run,
  );
  const restarts = Object.keys(agentNodes).map(async (agent) => {
    const own = cases.filter((one) => one.agent === agent);
    if (own.some(({ alone }) => !alone)) await shared;
    await inParallel(
      own.filter(({ alone }) => alone),
      1,
      run,
    );
  });
  await Promise.all([shared, ...restarts]);

  for (const [label, http] of [
    ["", false],
    [" with --http_command_executor", true],
  ] as const) {
    const counted = cases.filter(({ agent }) => (agent === "http") === http);
    if (http && counted.length === 0) continue;
    const count = counted.filter((one) => same.has(one)).length;
    process.stdout.write(
      `${count} of ${counted.length} cases gave the same updates on Mesos ${version}${label}\n`,
    );
  }
  return cases.length > 0 && same.size === cases.length ? 0 : 1;
}

async function inParallel<Item>(
  items: Item[],
  jobs: number,
  run: (item: Item) => Promise<void>,
): Promise<void> {
  const work = async (): Promise<void> => {
    for (let next = items.shift(); next !== undefined; next = items.shift()) await run(next);
  };
  await Promise.all(Array.from({ length: jobs }, work));
}

/** Lists when each update was sent, in seconds since the launch. Times are for reading; they are not compared. */
function times({ definition }: PlannedCase, { updates, launchedAt }: Replay): string[] {
  const entry = (at: number, state: unknown): string =>
    `${at.toFixed(1)} ${String(state).replace("TASK_", "")}`;
  const recorded = definition.recorded.timeline.flatMap(({ at, status }) =>
    status ? entry(at, status.state) : [],
  );
  const replayed = updates
    .toSorted((one, other) => (one.timestamp ?? 0) - (other.timestamp ?? 0))
    .map(({ timestamp = NaN, state }) => entry(timestamp - launchedAt, state));
  return [`recorded at ${recorded.join(", ")}`, `replayed at ${replayed.join(", ")}`];
}

void main(process.argv.slice(2), process.env).then((code) => (process.exitCode = code));
