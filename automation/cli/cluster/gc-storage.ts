import * as path from "node:path";
import { expectedFailure, failureMessage } from "../../../core/connection/failure";
import { PreconditionError } from "../../../core/base/errors";
import { builders, removeImage, type UnusedImage, unusedImages } from "../../../core/images/unused-images";
import { readRecord } from "../../../core/records/cluster-record";
import { holdersOf } from "../../../core/records/holds/hold";
import { stackNames } from "../../../core/pulumi/stack-folder";
import { oldRuns, removeRun, runBytes } from "../../runs/results/old-runs";
import { lockHolderOf, type LockFileHolder } from "../../../core/system/lock-file";
import { defaultOut } from "../../../core/system/paths";
import type { Interruption } from "../../terminal/interruption";
import { answer, print, info, warn } from "../messages";

export interface StorageOptions {
  /** The kinds of images to remove, or true for all. */
  readonly images?: true | readonly string[];
  readonly oldRuns?: boolean;
  readonly out?: string;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}

interface Item {
  readonly kind: "image" | "run";
  readonly name: string;
  readonly why: string;
  readonly bytes: number;
  readonly remove: () => Promise<void> | void;
}

interface Outcome extends Omit<Item, "remove"> {
  readonly outcome: "removed" | "would be removed" | "could not be removed";
}

/** `mesos-matrix gc --images` and `gc --old-runs`. */
export async function gcStorageCommand(options: StorageOptions, { signal }: Interruption): Promise<number> {
  const { images, out = defaultOut, dryRun = false } = options;
  const items = [
    ...(options.oldRuns === true ? await runItems(out) : []),
    ...(images === undefined ? [] : await unusedImages(images === true ? undefined : images)).map(imageItem),
  ];
  if (!dryRun) requireIdle(items, out);
  const done: Outcome[] = [];
  for (const item of items) {
    if (signal.aborted) return 130;
    const one = await collect(item, dryRun);
    done.push(one);
    const detail = one.outcome === "could not be removed" ? one.why : sizeOf([one]);
    if (options.json !== true) print(`${one.name}: ${one.outcome}: ${detail}\n`);
  }
  const freed = done.filter(({ outcome }) => outcome !== "could not be removed");
  answer(options, done, freed.length > 1 ? `${sizeOf(freed)} in all\n` : "");
  if (done.length === 0) info("nothing to remove");
  return freed.length < done.length ? 1 : 0;
}

/** Shows what `--images` and `--old-runs` would remove. With `--json`, it goes to standard error. */
export async function showStorage({ out = defaultOut, json }: StorageOptions): Promise<void> {
  const show = (...lines: string[]): void =>
    json === true ? info(lines.join("\n  ")) : print(`${lines.join("\n  ")}\n`);
  try {
    const runs = await runItems(out);
    if (runs.length > 0)
      show(`old runs in ${out}: ${runs.length}, ${sizeOf(runs)}`, "to remove them, add --old-runs");
    const images = await unusedImages();
    const kinds = [...new Set(images.map(({ kind }) => kind))].sort();
    if (images.length > 0)
      show(
        `unused images: ${images.length}, ${sizeOf(images)}`,
        ...kinds.map((kind) => {
          const some = images.filter((one) => one.kind === kind);
          return `${kind}: ${some.length}, ${sizeOf(some)}`;
        }),
        "to remove them, add --images, or --images KIND",
      );
  } catch (error) {
    if (expectedFailure(error) === undefined) throw error;
    warn(`unused images and old runs could not be measured: ${failureMessage(error)}`);
  }
}

function imageItem(image: UnusedImage): Item {
  const { tags, bytes } = image;
  const why = "no container or cluster uses it";
  return { kind: "image", name: tags[0] ?? "", why, bytes, remove: () => removeImage(image) };
}

function runItems(out: string): Promise<Item[]> {
  const withClusters = stackNames().flatMap((name) => readRecord(name)?.ownership.run ?? []);
  const why = "all of its cells have newer results";
  return Promise.all(
    oldRuns(out, withClusters).map(async (name): Promise<Item> => {
      return { kind: "run", name, why, bytes: await runBytes(name), remove: () => removeRun(name) };
    }),
  );
}

/** A run prepares its images long before their containers exist, and reads earlier runs until it ends. */
function requireIdle(items: readonly Item[], out: string): void {
  const hasImages = items.some(({ kind }) => kind === "image");
  const others: LockFileHolder[] = hasImages ? [...builders(), ...stackNames().flatMap(holdersOf)] : [];
  const holder = lockHolderOf(path.join(out, ".lock")) ?? others[0];
  if (holder === undefined || items.length === 0) return;
  throw new PreconditionError(
    `process ${holder.pid} is at work, and may need these ${hasImages ? "images" : "runs"}\nwait until it finishes, or stop it`,
  );
}

async function collect({ remove, ...about }: Item, dryRun: boolean): Promise<Outcome> {
  if (dryRun) return { ...about, outcome: "would be removed" };
  try {
    await remove();
    return { ...about, outcome: "removed" };
  } catch (error) {
    return { ...about, outcome: "could not be removed", why: failureMessage(error) };
  }
}

/** Uses decimal units, as Docker does. */
function sizeOf(items: readonly { readonly bytes: number }[]): string {
  const total = items.reduce((sum, { bytes }) => sum + bytes, 0);
  if (total < 1e6) return `${Math.ceil(total / 1e3)} kB`;
  return total < 1e9 ? `${(total / 1e6).toFixed(1)} MB` : `${(total / 1e9).toFixed(1)} GB`;
}
