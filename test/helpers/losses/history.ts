// Draws the updates of a cluster, each with what happened before it. Nothing runs here, so a unit test can see what a seed covers.
import { debian } from "../containers-example";
import { withDeclaredVolume } from "../edited-cluster";
import { patient } from "../harness";
import { type Pick, picker } from "../life/steps";
import type { Settings } from "./chain";
import { app } from "./contents";
import { db } from "./edits/small-cluster";

/** The values between which the edits choose. A cluster begins with the first of each. */
const choices = {
  version: ["1.11.0", "1.7.3"],
  masters: [1, 3],
  masterFlag: ["2weeks", "3weeks"],
  masterVariable: ["a", "b"],
  masterFile: ["a", "b"],
  agents: [2, 1],
  disk: [256, 200, 60],
  rack: ["a", "b"],
  agentFlag: ["1weeks", "2weeks"],
  agentFile: ["a", "b"],
  dbVolume: ["rows", "tables"],
  dbVariable: ["a", "b"],
  dbSecret: ["first-password", "second-password"],
  cache: [false, true],
  marathon: [true, false],
  webCommand: ["infinity", "1000000"],
  webSecret: ["first-token", "second-token"],
  cartCommand: ["infinity", "1000000"],
  worker: [false, true],
} as const;

export type Knob = keyof typeof choices;
export type Shape = { readonly [Key in Knob]: (typeof choices)[Key][number] };

export const knobs = Object.keys(choices) as Knob[];
export const firstShape = Object.fromEntries(knobs.map((knob) => [knob, choices[knob][0]])) as Shape;

export const pasts = ["failed", "down", "rollback", "released", "by-hand"] as const;

/** The event that precedes an update. */
export type Past =
  | { readonly kind: "failed"; readonly attempted: Shape }
  /** After a restart, a master no longer lists an agent that is down. */
  | { readonly kind: "down"; readonly node: string; readonly restartsMasters: boolean }
  | { readonly kind: "rollback"; readonly to: Shape }
  | { readonly kind: "released" | "by-hand" };

export interface Round {
  readonly before: Shape;
  readonly past: Past;
  readonly after: Shape;
  /** Whether `pulumi up` applies a saved plan. */
  readonly savesPlan: boolean;
}

/** The seeds that run unless others are given. */
export const usualSeeds = [1, 2, 3, 4, 6];

/** Draws rounds that follow one another. Each five of them have every kind of past. */
export function drawHistory(seed: number, count = 10): Round[] {
  const pick = picker(seed);
  const rounds: Round[] = [];
  let kinds: Past["kind"][] = [];
  while (rounds.length < count) {
    const before = rounds.at(-1)?.after ?? firstShape;
    if (kinds.length === 0) kinds = [...pasts];
    const kind = pick(kinds);
    kinds = kinds.filter((other) => other !== kind);
    const past = drawPast(kind, before, pick);
    rounds.push({ before, past, after: drawAfter(before, past, pick), savesPlan: pick([true, false]) });
  }
  return rounds;
}

function drawPast(kind: Past["kind"], before: Shape, pick: Pick): Past {
  if (kind === "rollback") return { kind, to: { ...before, version: "1.7.3" } };
  if (kind === "failed") {
    // Most failed updates create something that can then be filled with data.
    const adding = [{ agents: 2 }, { cache: true }, { dbVolume: "tables" }, {}] as const;
    return { kind, attempted: { ...edit(before, 2, pick, ["marathon"]), ...pick(adding) } };
  }
  if (kind !== "down") return { kind };
  const nodes = [
    "agent-1",
    `agent-${before.agents}`,
    "master-1",
    "db",
    before.marathon ? "marathon-1" : "db",
  ];
  const node = pick(nodes);
  return { kind, node, restartsMasters: node.startsWith("agent") && pick([true, false]) };
}

function drawAfter(before: Shape, past: Past, pick: Pick): Shape {
  const count = pick([2, 3]);
  if (past.kind === "rollback") return { ...edit(before, count - 1, pick, ["version"]), version: "1.11.0" };
  // The user either undoes the edits of a failed update, or builds on them.
  return edit(past.kind === "failed" ? pick([before, before, past.attempted]) : before, count, pick);
}

/** Changes some knobs. A cluster gets its Marathon back at once, and often returns to one master, which is cheaper. */
function edit(shape: Shape, count: number, pick: Pick, fixed: readonly Knob[] = []): Shape {
  const ofApps: readonly Knob[] = ["webCommand", "webSecret", "cartCommand", "worker"];
  const changes: Partial<Record<Knob, unknown>> = {};
  if (!shape.marathon && !fixed.includes("marathon")) changes.marathon = true;
  if (shape.masters === 3 && pick([true, false])) changes.masters = 1;
  while (Object.keys(changes).length < count) {
    const hasApps = shape.marathon && changes.marathon !== false;
    const knob = pick(
      knobs.filter((one) => !(one in changes) && !fixed.includes(one) && (hasApps || !ofApps.includes(one))),
    );
    changes[knob] = pick((choices[knob] as readonly unknown[]).filter((value) => value !== shape[knob]));
  }
  return { ...shape, ...changes } as Shape;
}

export function settingsOf(shape: Shape): Settings {
  const sleeping = (id: string, time: string): object => ({ ...app, id, cmd: `exec sleep ${time}` });
  const apps = [
    { ...sleeping("/web", shape.webCommand), env: { TOKEN: { secret: { file: "token" } } } },
    { id: "/shop", apps: [sleeping("/shop/cart", shape.cartCommand)] },
    ...(shape.worker ? [sleeping("/worker", "infinity")] : []),
  ];
  return {
    mesos: { version: shape.version, image: "apache" },
    masters: {
      count: shape.masters,
      env: { MODE: shape.masterVariable },
      flags: {
        ...patient,
        allocation_interval: "250ms",
        registry_max_agent_age: shape.masterFlag,
        acls: { file: "master-acls.json" },
      },
    },
    agents: [
      {
        count: shape.agents,
        resources: `cpus:2;mem:1024;disk:${shape.disk}`,
        attributes: { rack: shape.rack },
        flags: { gc_delay: shape.agentFlag, acls: { file: "agent-acls.json" } },
      },
    ],
    containers: {
      db: {
        ...db,
        image: undefined,
        build: withDeclaredVolume,
        volumes: [`${shape.dbVolume}:/data`],
        environment: { MODE: shape.dbVariable, PASSWORD: { secret: { file: "password" } } },
      },
      ...(shape.cache && { cache: { ...db, volumes: ["entries:/data"] } }),
    },
    ...(shape.marathon && {
      marathon: { version: "1.7.216", image: "simulator", flags: { decline_offer_duration: 1000 } },
      apps,
    }),
    readyTimeout: "3m",
    appsTimeout: "2m",
  };
}

/** Adds a container that exits, so that the update fails after it has created and changed everything else. */
export function failing(settings: Settings): Settings {
  const broken = { image: debian, command: ["false"] };
  return { ...settings, containers: { ...(settings.containers as object), broken } };
}

/** The files that the settings name. */
export function filesOf({ masterFile, agentFile, dbSecret, webSecret }: Shape): Record<string, string> {
  const acls = (user: string): string =>
    JSON.stringify({ run_tasks: [{ principals: { values: [user] }, users: { type: "NONE" } }] });
  return {
    "master-acls.json": acls(masterFile),
    "agent-acls.json": acls(agentFile),
    password: dbSecret,
    token: webSecret,
  };
}

export function describeRound({ before, past, after }: Round): string {
  const changes = (from: Shape, to: Shape): string =>
    knobs.flatMap((knob) => (from[knob] === to[knob] ? [] : `${knob}=${to[knob]}`)).join(" ") || "nothing";
  if (past.kind === "failed")
    return `after an update of ${changes(before, past.attempted)} failed: ${changes(past.attempted, after)}`;
  if (past.kind === "rollback") return `after a rollback: ${changes(past.to, after)}`;
  if (past.kind === "down")
    return `while ${past.node} is down${past.restartsMasters ? " and the masters have restarted" : ""}: ${changes(before, after)}`;
  return `${past.kind === "released" ? "made by the last release" : "with things made by hand"}: ${changes(before, after)}`;
}
