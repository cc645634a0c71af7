// The features that users combine, and the pairs of them that cannot be had.
import assert from "node:assert/strict";
import { type Choice, coverPairs, type Model } from "./cover";

/** The first value of each feature is the plain one, which a configuration's title leaves out. */
export const features = {
  /** `reuse` runs twice on one warm cluster, and `shards` runs two shards and merges them. */
  command: ["run", "reuse", "shards", "up", "lend"],
  /** With `mixed`, the masters are 1.11.0 and the agent is 1.4.3. */
  mesos: ["1.11.0", "1.4.3", "mixed"],
  masters: ["1", "3"],
  tls: ["off", "on"],
  authentication: ["off", "on"],
  tasks: ["command", "docker"],
  container: ["none", "database", "scheduler"],
  /** With `compose`, the containers are in a Compose file, beside a Mesos that our nodes replace. */
  containersIn: ["config", "compose"],
  /** The declared secret. A weak one is also a part of the task's id. */
  secret: ["random", "weak"],
  testRunsIn: ["host", "image", "service"],
  disturbance: ["none", "leader-dies", "agent-restarts", "sweep", "upgrade"],
  /** How the test ends, after it has used all other features. A flaky test fails once, and gets `--retry 1`. */
  ending: ["passes", "fails", "flaky", "interrupted"],
  strict: ["off", "on"],
  keep: ["never", "on-failure", "always"],
} as const;

type Feature = keyof typeof features;
export type Configuration = { readonly [Name in Feature]: (typeof features)[Name][number] };
type Values = { readonly [Name in Feature]?: readonly Configuration[Name][] };

/** The commands that take a cluster file instead of a matrix. */
const single = ["up", "lend"] as const;

/** The pairs that `check` refuses. A unit test fails once it accepts one, so that the suite then covers it. */
export const refused: readonly Values[] = [{ disturbance: ["leader-dies"], masters: ["1"] }];

/** The pairs that cannot be written, mostly because only a matrix has the key or the option. */
const unavailable: readonly Values[] = [
  { command: single, secret: ["weak"] },
  { command: single, testRunsIn: ["image", "service"] },
  { command: single, disturbance: ["sweep", "upgrade"] },
  { command: single, ending: ["flaky"] },
  { command: single, strict: ["on"] },
  { command: single, keep: ["on-failure"] },
  { command: ["lend"], keep: ["always"] },
  // A Compose file must have a service that our nodes do not replace.
  { containersIn: ["compose"], container: ["none"], testRunsIn: ["host", "image"] },
];

/** The test must pass in a sweep's baselines, but a service's MESOS_MATRIX_CELL does not tell it that it is in one. */
const untestable: readonly Values[] = [
  { testRunsIn: ["service"], disturbance: ["sweep"], ending: ["fails", "flaky", "interrupted"] },
];

const model: Model = {
  features,
  allows: (choice) => ![...refused, ...unavailable, ...untestable].some((pair) => contains(choice, pair)),
};

export const isMatrix = ({ command }: Configuration): boolean => !single.some((one) => one === command);

/** Returns configurations that together contain every pair that can be had. */
export const configurations = (seed: number): Configuration[] => coverPairs(model, seed) as Configuration[];

/** Returns a text such as `command=reuse tls=on`, which `configuration` reads. */
export function titleOf(chosen: Configuration): string {
  const unusual = (Object.keys(features) as Feature[]).filter((name) => chosen[name] !== features[name][0]);
  return unusual.map((name) => `${name}=${chosen[name]}`).join(" ") || "command=run";
}

/** Reads a title, and gives the other features their plain values. */
export function configuration(title: string): Configuration {
  const chosen: Record<string, string> = Object.fromEntries(
    Object.entries(features).map(([name, [plain]]) => [name, plain]),
  );
  for (const setting of title.trim().split(/\s+/)) {
    const [name = "", value = ""] = setting.split("=");
    assert.ok(model.features[name]?.includes(value), `${setting} is not in test/helpers/pairs/features.ts`);
    chosen[name] = value;
  }
  return chosen as Configuration;
}

function contains(choice: Choice, pair: Values): boolean {
  return Object.entries<readonly string[]>(pair).every(([name, values]) =>
    values.includes(choice[name] ?? ""),
  );
}
