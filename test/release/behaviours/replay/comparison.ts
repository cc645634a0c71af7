import type { Json } from "../../../helpers/framework";

/** The parts of `docker inspect` that recordings keep. */
const dockerSettings: Readonly<Record<string, readonly string[]>> = {
  Config: ["Cmd", "Entrypoint", "Env", "ExposedPorts"],
  HostConfig: [
    ...["Binds", "CpuQuota", "CpuShares", "Memory", "MemoryReservation", "MemorySwap", "NetworkMode"],
    ...["OomScoreAdj", "PortBindings"],
  ],
};

/** These come from the image that a Docker task runs, which has changed since the recordings were made. */
const imageVariables = /^MESOS_(?:LAUNCHER|DOCKER_KILL_ORPHANS|SYSTEMD_ENABLE_SUPPORT)=/;

/** When a group's task cannot be fetched, the agent's SIGKILL races with the launcher's own exit. */
const failedFetchMessages = ["Command exited with status 1", "Command terminated with signal Killed"];

/**
 * Compares each task's status updates, in order, and returns one line per difference. In a recording, `<...>`
 * stands for an id, address, path or time. Repeated updates must already be left out.
 */
export function differences(recorded: readonly Json[], replayed: readonly Json[], agentIp: string): string[] {
  const tasks = new Set([...recorded, ...replayed].map(taskOf));
  return [...tasks].flatMap((task) => {
    const [theirs = [], ours = []] = [recorded, replayed].map((all) =>
      all.filter((one) => taskOf(one) === task),
    );
    const states = (updates: Json[]): string =>
      updates.map(({ state }) => String(state)).join(" ") || "nothing";
    if (states(theirs) !== states(ours)) {
      const last = (updates: Json[]): string => `${states(updates)} (${show(updates.at(-1)?.message)})`;
      return [`${task}: recorded ${last(theirs)}`, `${task}: replayed ${last(ours)}`];
    }
    const ran = theirs.some(({ state }) => state === "TASK_RUNNING");
    return theirs.flatMap((update, index) => {
      const expected = stableFields(update, ran);
      const actual = stableFields(withDockerSettings(ours[index] ?? {}, expected), ran);
      return compare(expected, actual, "", agentIp).map(
        (line) => `${task}, update ${index + 1} (${String(update.state)}): ${line}`,
      );
    });
  });
}

function taskOf(status: Json): string {
  return String((status.task_id as Json).value);
}

/** Leaves out what recordings omit, and what varies between two runs of Mesos' own programs. */
function stableFields(status: Json, taskRan: boolean): Json {
  const stable = without(status, ["agent_id", "timestamp"]);
  const container = status.container_status as Json | undefined;
  if ((container?.container_id as Json | undefined)?.parent === undefined) return stable;
  const raced = !taskRan && failedFetchMessages.includes(String(status.message));
  return {
    ...stable,
    ...(raced ? { message: failedFetchMessages.join(" or ") } : {}),
    // The agent adds these only if the nested container exists at that moment.
    container_status: without(container ?? {}, ["network_infos", "executor_pid"]),
  };
}

/** Reduces a Docker task's `data` to the usual settings and any others that the recording has. */
function withDockerSettings(status: Json, recorded: Json): Json {
  const kept = (recorded.data as { docker_inspect?: Record<string, Json> } | undefined)?.docker_inspect;
  if (kept === undefined || typeof status.data !== "string") return status;
  const [inspected = {}] = JSON.parse(Buffer.from(status.data, "base64").toString()) as Record<
    string,
    Json
  >[];
  const settings = Object.keys(kept).map((section): [string, unknown] => {
    const usual = dockerSettings[section];
    if (usual === undefined) return [section, inspected[section]];
    const names = new Set([...usual, ...Object.keys(kept[section] ?? {})]);
    const set = Object.entries(inspected[section] ?? {}).filter(
      ([name, value]) => names.has(name) && !["null", "0", "[]", "{}"].includes(JSON.stringify(value)),
    );
    return [section, Object.fromEntries(set)];
  });
  return { ...status, data: { docker_inspect: Object.fromEntries(settings) } };
}

function compare(expected: unknown, actual: unknown, field: string, agentIp: string): string[] {
  if (field.endsWith(".Config.Env") && Array.isArray(expected) && Array.isArray(actual)) {
    const [theirs, ours] = [expected, actual].map((all: string[]) =>
      all.filter((one) => !imageVariables.test(one)).toSorted(),
    );
    return compare(theirs, ours, `${field}[sorted]`, agentIp);
  }
  if (isObject(expected) && isObject(actual)) {
    return [...new Set([...Object.keys(expected), ...Object.keys(actual)])].flatMap((key) =>
      compare(expected[key], actual[key], field === "" ? key : `${field}.${key}`, agentIp),
    );
  }
  const same = typeof expected === "string" ? matches(expected, actual, agentIp) : expected === actual;
  return same ? [] : [`${field}: recorded ${show(expected)}, replayed ${show(actual)}`];
}

function matches(recorded: string, actual: unknown, agentIp: string): boolean {
  if (typeof actual !== "string" && typeof actual !== "number") return false;
  // A container's own address must not be mistaken for its agent's.
  if (recorded === "<ip>" && actual === agentIp) return false;
  const literals = recorded.replaceAll("<agent-ip>", agentIp).split(/<[a-z][\w -]*>/);
  const pattern = literals
    .map((text) => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`))
    .join(String.raw`\S+`);
  return new RegExp(`^${pattern}$`).test(String(actual));
}

function without(object: Json, names: readonly string[]): Json {
  return Object.fromEntries(Object.entries(object).filter(([name]) => !names.includes(name)));
}

function isObject(value: unknown): value is Json {
  return typeof value === "object" && value !== null;
}

function show(value: unknown): string {
  return value === undefined ? "nothing" : JSON.stringify(value).slice(0, 300);
}
