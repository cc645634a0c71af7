import { forThisShell } from "../../core/system/invocation";
import type { Caller } from "../operations/caller";
import { chooseLogger, type Logger } from "../terminal/logger";
import type { ViewOptions } from "../terminal/view";
import { widthOf, wrapped } from "../terminal/wrap";

export { ignoreBrokenPipes } from "../terminal/interruption";

/** The global logger. One is enough, because a process runs only one command. */
let logger: Logger = chooseLogger({});

/** Chooses the logger for standard error, once the options are known. */
export function configureLogger(options: ViewOptions): void {
  logger = chooseLogger(options);
}

/** Prints a command's result on standard output, as text or, with `--json`, as JSON. */
export function answer(
  { json }: { readonly json?: boolean | undefined },
  value: unknown,
  text: string,
): void {
  if (json === true) process.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
  else print(text);
}

/** Prints human-readable text on standard output. */
export function print(text: string): void {
  process.stdout.write(wrapped(forThisShell(text), widthOf(process.stdout)));
}

/** Reports progress on standard error, unless --quiet is set. */
export function info(text: string): void {
  logger.info(forThisShell(text));
}

/** Shows the current activity on the terminal's last line, until `rest` is called. */
export function working(text: string): void {
  logger.working(forThisShell(text));
}

/** Clears the status line that `working` displays. */
export function rest(): void {
  logger.rest();
}

/** Prints a warning on standard error, even with --quiet. */
export function warn(text: string): void {
  logger.warn(forThisShell(text));
}

/** Connects an operation to this command's output and signals. */
export function commandCaller({ signal, giveUp }: Pick<Caller, "signal" | "giveUp">): Caller {
  return { signal, giveUp, onProgress: info, warn, working, rest };
}
