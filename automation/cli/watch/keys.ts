import type { ReadStream } from "node:tty";

export type KeyAction = "all" | "failed" | "quit" | "interrupt";

export const keysHint = "a: run all, f: run failed, q: quit";

/** Maps keys to actions. Ctrl-C and Ctrl-D are included because they arrive as ordinary characters in raw mode. */
const actions: Readonly<Record<string, KeyAction>> = {
  a: "all",
  "\r": "all",
  f: "failed",
  q: "quit",
  "\u0004": "quit",
  "\u0003": "interrupt",
};

/** Listens for single key presses on a terminal. Returns a function that restores the terminal's mode. */
export function listenToKeys(terminal: ReadStream, onKey: (action: KeyAction) => void): () => void {
  const onData = (data: Buffer): void => {
    // Ignore arrow keys and pasted text, which arrive as several characters at once.
    const action = data.length === 1 ? actions[data.toString().toLowerCase()] : undefined;
    if (action !== undefined) onKey(action);
  };
  // Once the terminal is closed, reading and restoring its mode fail. SIGHUP then ends watch mode.
  terminal.on("error", () => undefined);
  terminal.setRawMode(true).on("data", onData);
  return () => void terminal.setRawMode(false).off("data", onData).pause();
}
