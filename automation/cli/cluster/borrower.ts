// Detects the end of a loan. Standard input alone is not enough: if the borrower has passed its end of the pipe on
// to a child, the pipe stays open after the borrower has died.
import { readlinkSync } from "node:fs";
import { createInterface } from "node:readline";
import { livenessOf, parentOf, processName } from "../../../core/system/process-name";
import { orUndefined } from "../../../core/base/errors";

/** How a loan ended: the borrower wrote the line `passed` or another line, closed the pipe, or died. */
export type LoanEnd = "passed" | "failed" | "closed" | "died";

export interface Borrower extends Disposable {
  readonly ended: Promise<LoanEnd>;
}

const pollMilliseconds = 250;

/** Watches standard input, and the process that started this one. */
export function watchBorrower(): Borrower {
  const callers = callerPids().map(processName);
  const lines = createInterface({ input: process.stdin });
  let timer: NodeJS.Timeout | undefined;
  const ended = new Promise<LoanEnd>((resolve) => {
    lines.once("line", (line) => resolve(line.trim() === "passed" ? "passed" : "failed"));
    lines.once("close", () => resolve("closed")).on("error", () => resolve("closed"));
    timer = setInterval(() => {
      if (callers.some((caller) => livenessOf(caller) === "dead")) resolve("died");
    }, pollMilliseconds);
  });
  return {
    ended,
    [Symbol.dispose]: () => {
      clearInterval(timer);
      lines.close();
      process.stdin.destroy();
    },
  };
}

/**
 * Lists the parent process. If the parent reads from the same pipe as we do, it is only a wrapper such as npx, so
 * its own parent is listed too.
 */
function callerPids(): number[] {
  const pipe = inputPipeOf(process.pid);
  const pids: number[] = [];
  // A parent of 0 is outside our pid namespace, as after `docker exec`.
  for (let pid = process.ppid; pid > 0; pid = parentOf(pid)) {
    pids.push(pid);
    if (pipe === undefined || inputPipeOf(pid) !== pipe) break;
  }
  return pids;
}

function inputPipeOf(pid: number): string | undefined {
  return orUndefined(() => /^(?:pipe|socket):.*/.exec(readlinkSync(`/proc/${pid}/fd/0`))?.[0]);
}
