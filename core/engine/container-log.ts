import type { ReadinessNode } from "../model/plan";
import { docker, DockerError, lastLines } from "./docker";
import { redact } from "../redaction/redact";

/**
 * Returns the last lines of a node's log. Secrets are redacted, because Mesos prints the whole value of any flag that
 * it cannot parse (stout flags.hpp, "Failed to load value").
 */
export async function quoteLines(node: ReadinessNode, count: number, engine?: string): Promise<string[]> {
  let lines: string[];
  try {
    lines = await lastLines(node.container, count, engine);
  } catch (error) {
    // Do not throw if the log is unreadable, because the caller is reporting a more important failure.
    if (!(error instanceof DockerError)) throw error;
    return [`(not available: ${error.message.replaceAll("\n", "; ")})`];
  }
  return redactSecretsOf(node, lines, engine);
}

/** Hides a node's secrets in lines that it wrote. */
export async function redactSecretsOf(
  { container, secretFiles = [] }: ReadinessNode,
  lines: readonly string[],
  engine?: string,
): Promise<string[]> {
  try {
    const secrets = await Promise.all(secretFiles.map((file) => fileText(container, file, engine)));
    return lines.map((line) => redact(line, secrets));
  } catch {
    return [`(not quoted, because its secrets could not be hidden: see docker logs ${container})`];
  }
}

/** Reads a file from a container, even if the container is stopped. */
export async function fileText(container: string, file: string, engine?: string): Promise<string> {
  const archive = await docker(["cp", "--follow-link", `${container}:${file}`, "-"], { engine });
  const { entriesSync } = await import("tar");
  const contents = Array.from(entriesSync(Buffer.from(archive), { strict: true }), (entry) => entry.bytes());
  return Buffer.concat(contents).toString("utf8");
}
