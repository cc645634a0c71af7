import { quoteLines } from "../engine/container-log";
import { withoutLogNoise } from "../mesos/log-noise";
import type { ReadinessNode } from "../model/plan";
import { withoutStackTraces } from "./stack-traces";

/** How many log lines to read. This is enough to reach back past a Java stack trace with several causes. */
const linesRead = 500;

/** Returns the last lines of a node's log, without stack traces and other boilerplate. */
export async function logExcerpt(node: ReadinessNode, count: number, engine?: string): Promise<string[]> {
  const shorten = node.role === "user" ? withoutStackTraces : withoutLogNoise;
  return shorten(await quoteLines(node, linesRead, engine)).slice(-count);
}
