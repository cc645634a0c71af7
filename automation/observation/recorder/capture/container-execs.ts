import { docker, dockerStream } from "../../../../core/engine/docker";
import { inspectContainers } from "../../../../core/engine/docker-queries";
import type { DockerContainer } from "../../../../core/engine/docker-types";
import { errorMessage } from "../../../../core/base/errors";
import type { ClusterPlan } from "../../../../core/model/plan";
import { bridgeOf } from "../../../../core/model/host-networks";

/** Follows the engine's events for commands that start in the user's containers. */
export interface ExecWatch {
  /** The address that each container has in packets, by its key. On an ssh host, only the engine knows it. */
  readonly addresses: ReadonlyMap<string, string>;
  /** Waits until every command so far has been reported. */
  readonly catchUp: () => Promise<void>;
  /** Resolves after the signal has aborted. */
  readonly ended: Promise<void>;
}

export interface ExecOptions {
  readonly engine: string | undefined;
  readonly signal: AbortSignal;
  readonly onExec: (address: string) => void;
  /** Receives the reason why a command may have been missed. */
  readonly onGap: (why: string) => void;
}

/** Longer than any test. The signal ends the stream. */
const streamSeconds = 20 * 24 * 3600;

/**
 * Reports each `docker exec` in the user's containers, which no packet shows. The containers are new for every test,
 * and we run nothing in them, so any command but a health check is the test's.
 */
export async function watchExecs(plan: ClusterPlan, options: ExecOptions): Promise<ExecWatch> {
  const { engine, signal, onExec, onGap } = options;
  const planned = plan.containers.filter(({ role }) => role === "user");
  const inspected = await inspectContainers(
    planned.map(({ name }) => name),
    { engine },
  );
  const bridge = bridgeOf(plan);
  const own = planned.flatMap(({ key, name, address }) => {
    const container = inspected.find(({ Name }) => Name === `/${name}`);
    const actual = bridge ? container?.NetworkSettings.Networks?.[bridge.name]?.IPAddress : address;
    return container === undefined || !actual ? [] : [{ key, container, address: actual }];
  });
  const onLine = (line: string): void => {
    const found = own.find(({ container }) => isUsersExec(line, container));
    if (found !== undefined) onExec(found.address);
  };
  const missed = (error: unknown): void => {
    if (!signal.aborted) onGap(`could not watch for docker exec (${errorMessage(error).split("\n", 1)[0]})`);
  };
  const args = eventArgs(inspected);
  // The engine keeps only its last 256 events, and each health check adds three, so a query alone would not do.
  const stream = dockerStream(args, { engine, signal, timeout: streamSeconds, onLine });
  return {
    addresses: new Map(own.map(({ key, address }) => [key, address])),
    catchUp: () =>
      docker([...args, "--until", new Date().toISOString()], { engine, signal }).then(
        (text) => text.split("\n").forEach(onLine),
        missed,
      ),
    ended: stream.then(() => missed(new Error("the engine's events ended")), missed),
  };
}

function eventArgs(containers: readonly DockerContainer[]): string[] {
  const [since = ""] = containers.map(({ Created }) => Created).sort();
  // If this process is killed, the client exits when it fails to print that the containers are removed.
  const filters = ["event=exec_start", "event=destroy", ...containers.map(({ Id }) => `container=${Id}`)];
  const format = ["--format", "{{.Actor.ID}} {{json .Action}}"];
  return ["events", "--since", since, ...filters.flatMap((filter) => ["--filter", filter]), ...format];
}

/** Docker reports a health check like any other command: `ID "exec_start: /bin/sh -c pg_isready"`. */
function isUsersExec(line: string, { Id, Config }: DockerContainer): boolean {
  if (!line.startsWith(`${Id} "exec_start`)) return false;
  const action = JSON.parse(line.slice(Id.length)) as string;
  const [kind, ...check] = Config.Healthcheck?.Test ?? [];
  const shell = kind === "CMD-SHELL" ? (Config.Shell ?? ["/bin/sh", "-c"]) : [];
  return action.trimEnd() !== `exec_start: ${[...shell, ...check].join(" ")}`.trimEnd();
}
