import { chooseLogger, type ViewOptions, type Logger } from "./progress/choose";
import { asTyped } from "./typed";
import { widthOf, wrapped } from "./wrap";

/** One process is one command, and speaks in one way. */
let logger: Logger = chooseLogger({});

/** Settles how this process speaks on standard error, once its options are known. */
export function speakAs(options: ViewOptions): void {
  logger = chooseLogger(options);
}

/**
 * Work goes on, and ends with its own exit code, when nobody reads what it says any more: `| head -1`, or a `tee` that
 * the same Ctrl-C ended. Without a listener the next word would end this process, and leave what it made.
 */
export function outliveReaders(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
    });
  }
}

/** A command's result on standard output: for people, or with `--json` for programs. */
export function answer(
  { json }: { readonly json?: boolean | undefined },
  value: unknown,
  text: string,
): void {
  if (json === true) process.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
  else print(text);
}

/** Text for people, on standard output. */
export function print(text: string): void {
  process.stdout.write(wrapped(asTyped(text), widthOf(process.stdout)));
}

/** News of the work, on standard error; nothing with --quiet. */
export function say(text: string): void {
  logger.say(asTyped(text));
}

/** What is being done right now. It takes the last line of a terminal, until `rest`. */
export function working(text: string): void {
  logger.working(asTyped(text));
}

/** Nothing is being done: the last line of the terminal is free for others. */
export function rest(): void {
  logger.rest();
}

/** What the user must know, on standard error, also with --quiet. */
export function warn(text: string): void {
  logger.warn(asTyped(text));
}
