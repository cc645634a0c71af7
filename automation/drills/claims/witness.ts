import type { Message } from "../../observation/exchange/message";
import type { Recording } from "../../observation/exchange/recording";
import { type Conduct, ConductReader } from "./conduct";
import { type Duties, Ledger } from "./ledger";

/** The frameworks' recorded activity up to a time, or the reason why it is unknown. */
export type Testimony =
  | (Duties & { readonly conducts: ReadonlyMap<string, Conduct>; readonly until: number })
  | { readonly missing: string };

/** Follows a recording for a drill's claims. */
export interface Witness extends Disposable {
  readonly hasRecord: boolean;
  /** Waits until everything that was sent before this call is known. */
  readonly testify: () => Promise<Testimony>;
  /** Reports the messages that a fault has lost. The capture has the calls among them all the same. */
  readonly lose: (messages: readonly Message[]) => void;
}

/**
 * @param recording undefined if recording is off
 * @param testEnded no acknowledgement is owed after this has aborted
 */
export function witnessOf(
  recording: Recording | undefined,
  testEnded: AbortSignal,
  whyOff = "test.record is false",
): Witness {
  const ledger = new Ledger();
  const conduct = new ConductReader();
  let ended = Infinity;
  testEnded.addEventListener("abort", () => (ended = Date.now()), { once: true });
  const listening = recording?.listen((line) => {
    if (line.kind === "gap") return;
    ledger.add(line);
    conduct.add(line);
  });
  return {
    hasRecord: recording !== undefined,
    lose: (messages) => messages.forEach((one) => ledger.lose(one)),
    testify: async () => {
      if (recording === undefined) return { missing: whyOff };
      const until = Math.min(Date.now(), ended);
      await recording.catchUp();
      const gap = recording.gaps.find(({ minor }) => minor !== true);
      return gap === undefined
        ? { ...ledger.duties(), conducts: conduct.conducts(), until }
        : { missing: gap.text };
    },
    [Symbol.dispose]: () => listening?.[Symbol.dispose](),
  };
}
