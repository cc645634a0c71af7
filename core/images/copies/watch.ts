import { readFileSync } from "node:fs";
import * as path from "node:path";
import { shellQuoted } from "../../base/shell";
import { within } from "../../base/wait";
import { checkedApiVariable, dockerFailure } from "../../engine/docker";
import { packageRoot } from "../../system/paths";
import { collectOutput, startProgram } from "../../system/program";
import type { PullOptions } from "../registry/pull";
import type { Copy } from "./cluster-copy";
import { nameInVolume, scriptOnVolumes } from "./volumes";

/** A cluster's reads and writes in its copy. The paths are relative to its top. */
export interface CopyUse {
  /** The files that it read, and the folders that it listed. Undefined if there were too many to follow. */
  readonly seen: { readonly read: ReadonlySet<string>; readonly listed: ReadonlySet<string> } | undefined;
  /** The files and links that it has created or changed, also before the watch began. */
  readonly written: readonly string[];
  /** Likewise, the folders that it has created, or whose entries it has changed. */
  readonly changedFolders: readonly string[];
  readonly deleted: readonly string[];
}

/** The timeout for starting the watch, and for getting its result, in seconds. */
const timeout = 120;

/**
 * Starts to watch a copy on the selected machine. The returned function ends the watch, and must be called.
 * @throws DockerError, as does that function
 */
export async function watchCopy({ volume }: Copy, options: PullOptions): Promise<() => Promise<CopyUse>> {
  const program = readFileSync(path.join(packageRoot, "images", "copies", "watch.pl"), "utf8");
  const script = `cd /from; perl -e ${shellQuoted(program)} ${nameInVolume}
    find ${nameInVolume} -ignore_readdir_race -cnewer copied \\( -type d -printf 'F%P\\0' -o -printf 'W%P\\0' \\)`;
  const args = await scriptOnVolumes(script, { from: volume }, options);
  const stop = new AbortController();
  const { child, ended } = startProgram("docker", args, {
    stdio: "pipe",
    env: await checkedApiVariable(),
    signal: AbortSignal.any([stop.signal, ...(options.signal ? [options.signal] : [])]),
  });
  const output = collectOutput(child.stdout, Infinity);
  const orFail = async (success: Promise<boolean>): Promise<void> => {
    const isDone = await within(success, timeout, () => undefined);
    if (isDone === true) return;
    stop.abort();
    throw dockerFailure(args, { ...(await ended), timedOut: isDone === undefined }, timeout);
  };
  await orFail(
    new Promise((resolve) => {
      child.stdout?.once("data", () => resolve(true));
      void ended.then(() => resolve(false));
    }),
  );
  return async () => {
    child.stdin?.end("\n");
    await orFail(ended.then(({ code }) => code === 0));
    return parseUse(output());
  };
}

function parseUse(output: string): CopyUse {
  const records = Map.groupBy(output.split("\0"), (record) => record[0]);
  const all = (kind: string): string[] => (records.get(kind) ?? []).map((record) => record.slice(1));
  return {
    seen: records.has("?") ? undefined : { read: new Set(all("R")), listed: new Set(all("L")) },
    written: all("W"),
    changedFolders: all("F"),
    deleted: all("D"),
  };
}
