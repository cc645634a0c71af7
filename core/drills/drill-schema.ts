import { z } from "zod";
import { parseDuration } from "../validation/duration";
import { durationSchema } from "../validation/field-schemas";
import type { Finding } from "../validation/fault";
import { field, optional, withRule } from "../validation/hints";
import {
  claimIds,
  differenceKinds,
  guarantees,
  drillMoments,
  drillNames,
  type DrillMoment,
  type DrillName,
  type DrillSpec,
} from "../model/spec/drill-spec";
import { buildMoment, messageSchema } from "./message-schema";
import { absoluteId } from "../model/spec/app-definition";
import { oneOfRule } from "../validation/mistake";

const defaultRecovery = 90;

/** The `drill` axis value for cells that run the test without injecting a fault. */
export const noDrill = "none";

/** Checks that `name` is the name of a drill, or one of the additional names in `others`. */
export function drillNameRule(name: string, others: readonly string[] = []): Finding | undefined {
  return oneOfRule([...drillNames, ...others], "a drill")(name);
}

const nameSchema = field(
  withRule(z.string(), (name) => drillNameRule(name)),
  { wanted: "the name of a drill", example: "leader-dies", editor: { enum: drillNames } },
);

const waivers = [...claimIds, ...differenceKinds, "coverage"];
const waiverRule = oneOfRule(waivers, "the id of a claim or a kind of difference");

const waiveSchema = field(
  z.array(
    field(withRule(z.string(), waiverRule), {
      wanted: "the id of a claim, or a kind of difference",
      example: "strays",
      editor: { enum: waivers },
    }),
  ),
  {
    wanted: "a list of claims or differences that must not fail the drill",
    example: "[strays]",
  },
);

const words = [...drillMoments, "every"];

const whenSchema = field(
  z.union([
    field(withRule(z.string(), oneOfRule(words, "a moment for a drill")), {
      wanted: "task, framework, now or every",
      example: "task",
      editor: { enum: words },
    }),
    messageSchema,
  ]),
  { wanted: "what the fault waits for: task, framework, now, a message, or every message", example: "task" },
);

/** The schema for `test.drill`. The drill's name is optional, because it may come from the `drill` axis. */
export const drillSchema = field(
  z.union([
    nameSchema,
    z.strictObject({
      name: optional(nameSchema, {
        about: "Which fault to cause. Required unless the matrix has a `drill` axis.",
      }),
      when: optional(whenSchema, {
        about: "What the fault waits for. `every` makes a cell for each message.",
        default: "task",
        see: "drills.md#choosing-the-moment",
      }),
      after: optional(durationSchema("5s"), {
        about: "The fault's delay after that moment.",
        otherwise: "none",
      }),
      for: optional(durationSchema("20s"), {
        about: "How long the fault lasts.",
        otherwise: "until it has taken effect",
      }),
      recovery: optional(durationSchema("90s"), { about: "How long the recovery may take.", default: "90s" }),
      work: optional(durationSchema("1m"), {
        about:
          "How long the framework's work takes. It counts from the first call, and the runs without a fault last at least this long.",
        otherwise: "until it idles after launching a task",
        see: "drills.md#at-a-message",
      }),
      waive: optional(waiveSchema, {
        about:
          "What must not fail the drill. List claims, differences, or `coverage` to accept an incomplete sweep or comparison.",
        otherwise: "none",
        see: "drills.md#the-outcome",
      }),
      guarantee: optional(withRule(z.string(), oneOfRule(guarantees, "a guarantee")), {
        about: "The scheduler's guarantee. It says how often each piece of work runs.",
        default: "exactly-once",
        see: "drills.md#the-outcome",
        wanted: "how often the scheduler runs its work: exactly-once, at-least-once or at-most-once",
        example: "at-least-once",
        editor: { enum: guarantees },
      }),
      container: optional(z.string(), {
        about: "The container that `scheduler-dies` kills.",
        default: "scheduler",
        wanted: "the name of the container that scheduler-dies kills",
        example: "scheduler",
      }),
      app: optional(z.string(), {
        about: "The Marathon app that is the scheduler under test, or `none`.",
        otherwise: "found among `apps`",
        see: "drills.md#a-scheduler-that-marathon-starts",
        wanted: "the id of the scheduler's app",
        example: "/scheduler",
      }),
    }),
  ]),
  {
    wanted: "the name of a fault to cause while the test runs, or a mapping with its name and timing",
    example: "leader-dies",
  },
);

export type DrillInput = Exclude<z.output<typeof drillSchema>, string>;

/** Expands the short form of `test.drill`, which is just the drill's name, into a mapping. */
export function drillInput(written: z.output<typeof drillSchema> | undefined): DrillInput {
  return typeof written === "string" ? { name: written } : (written ?? {});
}

/** Fills in the default settings of a validated drill. */
export function buildDrill(name: string, input: DrillInput): DrillSpec {
  const waive = claimIds.filter((id) => input.waive?.includes(id));
  const waivedDifferences = differenceKinds.filter((kind) => input.waive?.includes(kind));
  const guarantee = guarantees.find((one) => one === input.guarantee && one !== "exactly-once");
  const work = parseDuration(input.work ?? "");
  const { when = "task", container, app } = input;
  return {
    name: name as DrillName,
    when: typeof when === "string" ? (when as DrillMoment | "every") : buildMoment(name as DrillName, when),
    after: parseDuration(input.after ?? "") ?? 0,
    for: parseDuration(input.for ?? ""),
    recovery: parseDuration(input.recovery ?? "") ?? defaultRecovery,
    ...(work === undefined ? {} : { work }),
    ...(input.waive?.includes("coverage") === true ? { waivesCoverage: true } : {}),
    ...(waive.length === 0 ? {} : { waive }),
    ...(waivedDifferences.length === 0 ? {} : { waivedDifferences }),
    ...(guarantee === undefined ? {} : { guarantee }),
    ...(container === undefined || name !== "scheduler-dies" ? {} : { container }),
    ...(app !== undefined && (app === "none" ? { ignoresApps: true } : { app: absoluteId(app) })),
  };
}
