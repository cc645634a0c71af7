import type { Reply, Thread } from "./thread";

/** The occurrences of one mark among the threads of a role. */
export interface Seen {
  /** The first occurrence. */
  readonly reply: Reply;
  readonly thread: Thread;
  readonly replies: Reply[];
  /** How many threads got it. */
  threads: number;
  /** The longest that a thread waited for it, in milliseconds. */
  delay: number;
  /** The same, but counted from the thread's previous reply, by that reply's mark. */
  readonly delayAfter: Map<string, number>;
}

export type Marks = ReadonlyMap<string, Seen>;

export function marksOf(threads: readonly Thread[]): Marks {
  const marks = new Map<string, Seen & { latest: Thread | undefined }>();
  for (const thread of threads) {
    for (const [i, reply] of thread.replies.entries()) {
      let seen = marks.get(reply.mark);
      if (seen === undefined) {
        seen = { reply, thread, replies: [], threads: 0, delay: 0, delayAfter: new Map(), latest: undefined };
        marks.set(reply.mark, seen);
      }
      seen.replies.push(reply);
      if (seen.latest === thread) continue;
      seen.latest = thread;
      seen.threads++;
      seen.delay = Math.max(seen.delay, reply.time - thread.opening.time);
      const { mark, time } = thread.replies[i - 1] ?? { mark: "", time: reply.time };
      seen.delayAfter.set(mark, Math.max(seen.delayAfter.get(mark) ?? 0, reply.time - time));
      if (reply.index < seen.reply.index) Object.assign(seen, { reply, thread });
    }
  }
  return marks;
}
