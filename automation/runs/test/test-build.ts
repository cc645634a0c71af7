import { existsSync } from "node:fs";
import * as path from "node:path";
import type { TestSpec } from "../../../core/model/spec/spec";
import { PreconditionError } from "../../../core/base/errors";
import type { SecretFilter } from "../../../core/redaction/filter";
import { runChild, shellCode } from "../../../core/system/child-process";
import { Newest } from "../../../core/base/collections";
import { linesForMessage, ownMessage } from "./own-message";
import { findProgram } from "./test-program";
import { printable } from "../../../core/base/text";

interface BuildOptions {
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
  readonly filter?: SecretFilter;
}

/** In seconds. A first build downloads and compiles dependencies, however quick the test is. */
const shortestTimeout = 600;

/**
 * Builds the test once, before any cell starts. Cells run their tests concurrently in one folder, so separate
 * builds would conflict. A compile error is also unrelated to the Mesos version.
 * @param out the folder for `build.log`
 * @throws PreconditionError if the build fails
 */
export async function buildTest(
  { build, timeout: testTimeout }: TestSpec,
  out: string,
  { onProgress, signal, filter }: BuildOptions,
): Promise<void> {
  if (build === undefined) return;
  const [program = ""] = build;
  const { PATH: search = "" } = process.env;
  if (findProgram(program, process.cwd(), search) === undefined && !existsSync(program)) {
    const remedy = "install it, or correct test.build";
    throw new PreconditionError(`there is no program ${printable(program)} for test.build\n${remedy}`);
  }
  const timeout = Math.max(testTimeout, shortestTimeout);
  const words = build.join(" ");
  onProgress(`building the test: ${words}`);
  const newest = new Newest<string>(linesForMessage);
  const log = path.join(out, "build.log");
  const onLine = (line: string): void => newest.add(line);
  const end = await runChild({ argv: build, env: {}, timeout, signal, log, onLine, secrets: filter ?? [] });
  if (signal.aborted || (end.code === 0 && !end.timedOut)) return;
  const how = end.timedOut ? `timed out after ${timeout} s` : `ended with exit code ${shellCode(end)}`;
  const printed = ownMessage(newest.items());
  const remedy = end.timedOut ? `\n  if it needs longer, raise test.timeout above ${timeout}s` : "";
  throw new PreconditionError(
    `the build of the test, ${words}, ${how}${printed === "" ? "" : `: ${printed}`}\n  log: ${log}${remedy}`,
  );
}
