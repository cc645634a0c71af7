import { count } from "../../../plan/changes/wording";
import type { OperatorState, OperatorTask } from "../../../readiness/operator-state";
import { type ExpectedTasks, failed, type Finding, notChecked, passed, shown, worstOf } from "./facts";
import { isActive } from "./history";
import { kindOf } from "./task-book";
import type { Testimony } from "./witness";

export const outcomeTitle = "the framework has the same tasks as without the fault";

export interface OutcomeFacts {
  readonly expected: ExpectedTasks;
  /** Undefined if no leading master answered. */
  readonly state: OperatorState | undefined;
  readonly testimony: Testimony;
  /**
   * While `recovering`, any difference is worth waiting for. When `overdue`, the recovery time is up, but the test may
   * still be working, so only differences that it never has without the fault count. `ended` compares the results.
   */
  readonly stage: "recovering" | "overdue" | "ended";
}

interface LiveTask {
  readonly id: string;
  readonly kind: string;
  readonly mentioned: boolean;
}

const none = { live: 0, finished: 0, killed: 0 };

/** Mesos may drop a KILL, so a task that still runs this long after one counts as live. */
const killMilliseconds = 10_000;

/** Checks the claim that the framework ends up with the same tasks as in a run without the fault. */
export function outcomeClaim({ expected, state, testimony, stage }: OutcomeFacts): Finding {
  if ("unknown" in expected) return notChecked(expected.unknown);
  if ("missing" in testimony) return notChecked(testimony.missing);
  if (state === undefined) return notChecked("no leading master answered GET_STATE");
  const { book } = testimony;
  const live = liveTasks(state, testimony);
  const [wanted, found] = [new Map(Object.entries(expected.tally)), new Map(Object.entries(book.tally()))];
  const ofKind = (kind: string): Finding[] => {
    const [without, { finished, killed }] = [wanted.get(kind) ?? none, found.get(kind) ?? none];
    const ids = live.flatMap((task) => (task.kind === kind ? shown(task.id) : []));
    const listed = ids.length === 0 ? "" : ` (${ids.slice(0, 3).join(", ")}${ids.length > 3 ? ", ..." : ""})`;
    const has = (usual: number): string =>
      `Mesos runs ${count(ids.length, "task")} named like ${shown(kind)}${listed}, but ${usual} without the fault`;
    const lasting = without.live + without.killed;
    const most = { recovering: lasting, overdue: lasting + without.finished, ended: without.live }[stage];
    if (ids.length > most)
      return [failed(`${has(most)}; save a task before launching it, and kill those that you do not know`)];
    // A cell with a drill lasts longer, so a task may have finished that still ran at the end of the other.
    const had = ids.length + killed;
    if (stage !== "overdue" && had < lasting && had + finished < lasting + without.finished)
      return [
        failed(
          `${has(lasting - killed)}; reconcile every task that you launched, and replace those that are lost`,
        ),
      ];
    const forgotten = book.all().find((task) => task.forgotten && kindOf(task.name) === kind);
    if (forgotten === undefined || finished <= without.finished) return [];
    return [
      failed(
        `task ${shown(forgotten.id)} had finished, but the framework asked about it later and ran its work twice; save an update before acknowledging it`,
      ),
    ];
  };
  const kinds = new Set([...wanted.keys(), ...found.keys(), ...live.map(({ kind }) => kind)]);
  const unheard = live
    .filter(({ mentioned }) => !mentioned)
    .map(({ id }) =>
      failed(
        `Mesos runs task ${shown(id)}, but the framework has not asked about it or heard of it since it subscribed again; send RECONCILE after every SUBSCRIBED`,
      ),
    );
  return worstOf(
    [...[...kinds].flatMap(ofKind), ...unheard],
    passed(`${count(live.length, "live task")}, as without the fault`),
  );
}

/**
 * A task that Mesos killed along with its framework was live at the end of the test, unless the framework was replaced.
 * One that the test killed was not.
 */
function liveTasks(
  { get_tasks: lists, get_frameworks: all }: OperatorState,
  { book, tornDown, until }: Exclude<Testimony, { missing: string }>,
): LiveTask[] {
  const ids = book.frameworks();
  const names = new Map(
    [...(all?.frameworks ?? []), ...(all?.completed_frameworks ?? [])].map(({ framework_info: info }) => [
      info.id?.value,
      info.name,
    ]),
  );
  const isReplaced = (id: string): boolean =>
    !tornDown.has(id) && ids.slice(ids.indexOf(id) + 1).some((later) => names.get(later) === names.get(id));
  const wentWithFramework = ({ state, statuses, framework_id }: OperatorTask): boolean =>
    state === "TASK_KILLED" &&
    statuses?.at(-1)?.reason === "REASON_FRAMEWORK_REMOVED" &&
    !isReplaced(framework_id.value);
  const active = (lists?.tasks ?? []).filter(({ state }) => isActive(state));
  return [...active, ...(lists?.completed_tasks ?? []).filter(wentWithFramework)].flatMap((task) => {
    const [framework, id] = [task.framework_id.value, task.task_id.value];
    const known = book.get(framework, id);
    const isDying = task.state !== "TASK_RUNNING" || until - (known?.killed ?? 0) < killMilliseconds;
    if (!ids.includes(framework) || (known?.killed !== undefined && isDying)) return [];
    return { id, kind: kindOf(task.name ?? known?.name ?? ""), mentioned: known?.mentioned === true };
  });
}
