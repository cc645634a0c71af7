import {
  changeBehind,
  namesThatDiffer,
  type Releases,
  type Trace,
  type TracedChange,
} from "../../../mesos/changes/traces";
import type { Exchange } from "../message";
import { marksOf, type Marks } from "./marks";
import { castRoles, type Role } from "./roles";
import { isRoutine, type Moment, type Thread } from "./thread";
import { threadsOf, type Threads } from "./threads";

export type SideName = keyof Role;

export interface Side extends Threads {
  readonly complete: boolean;
  readonly versions: Releases | undefined;
  /** The actions that only this side's test took, in order, apart from routine calls. */
  readonly own: readonly Thread[];
}

/** A role, with the replies that its threads got on each side. */
export interface MarkedRole extends Role {
  readonly marks: Readonly<Record<SideName, Marks>>;
}

/** Two records, prepared for comparison. */
export interface Scene extends Readonly<Record<SideName, Side>> {
  readonly roles: readonly MarkedRole[];
  /** The fields and enum values that only one of the two releases defines. */
  readonly unshared: ReadonlySet<string>;
  /** Looks up why a trace occurs only on the side `on`. */
  readonly changeOf: (trace: Trace, on: SideName) => TracedChange | undefined;
  /** Whether the test's failure message names a field or a state. */
  readonly mentions: (name: string) => boolean;
}

/** A difference, before we know whether it mattered. */
export interface Candidate {
  /**
   * `outcome`: something ended differently. `state`: a task went through other states. `field`: the framework sent a
   * field that one release does not know. `detail`: the same message had other contents.
   */
  readonly kind: "outcome" | "state" | "field" | "detail";
  /** Candidates with the same identity are one difference, seen several times. */
  readonly identity: string;
  readonly text: string;
  /** The index in the failed record at which it takes effect. */
  readonly position: number;
  readonly message?: Moment | undefined;
  readonly counterpart?: Moment | undefined;
  /** The failed record's thread in which it occurred. */
  readonly thread: Thread;
  readonly change?: TracedChange | undefined;
  /** The fields or the state that it concerns. */
  readonly names?: readonly string[];
  /** Whether the framework got no further with the task, although it did in the passing cell. */
  readonly stalled?: boolean;
}

export const opposite = { failed: "passed", passed: "failed" } as const;

/** @param failure the message with which the test failed */
export function sceneOf(failed: Exchange, passed: Exchange, failure: string): Scene {
  const [here, there] = [threadsOf(failed), threadsOf(passed)];
  const { roles, alone } = castRoles(here.threads, there.threads);
  const sideOf = ({ gaps, versions }: Exchange, threads: Threads, own: readonly Thread[]): Side => ({
    ...threads,
    complete: gaps.every(({ minor }) => minor === true),
    versions,
    own: own.filter((thread) => !isRoutine(thread)),
  });
  const sides = { failed: sideOf(failed, here, alone.failed), passed: sideOf(passed, there, alone.passed) };
  const changes = new Map<string, TracedChange | undefined>();
  const quoted = new Set(failure.match(/(?<=["'`.])\w+(?=["'`])|\w+(?:[_/]\w+)+/g));
  return {
    ...sides,
    roles: roles.map((role) => ({
      ...role,
      marks: { failed: marksOf(role.failed), passed: marksOf(role.passed) },
    })),
    unshared:
      failed.versions && passed.versions ? namesThatDiffer(failed.versions, passed.versions) : new Set(),
    changeOf: (trace, on) => {
      const [present, absent] = [sides[on].versions, sides[opposite[on]].versions];
      const key = `${on} ${JSON.stringify(trace)}`;
      if (!changes.has(key)) changes.set(key, present && absent && changeBehind(trace, present, absent));
      return changes.get(key);
    },
    mentions: (name) => quoted.has(name),
  };
}

/** Formats a change as a remark, such as ` (new in 1.5.0)`. */
export function remark(change: TracedChange | undefined): string {
  return change === undefined ? "" : ` (${change.effect} in ${change.since})`;
}
