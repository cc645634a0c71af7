// The only module that knows the files of a backend in a folder. It reads and deletes stacks only in our private backend,
// and on a full disk. Elsewhere it does what Pulumi has no command for: it lists backups and locks.
// Source: pulumi/pulumi pkg/backend/diy/state.go and lock.go.
import { existsSync, readFileSync, rmSync, statSync } from "node:fs";
import * as path from "node:path";
import { gunzipSync } from "node:zlib";
import type { LockHolder, StackLock } from "./lock-decision";
import { folderOf } from "../launch/backend";
import { project, type StackState } from "./state";
import { namesIn, entryPaths } from "../system/try-read";

/** The files of one stack. */
export class StateFiles {
  private constructor(
    readonly root: string,
    private readonly stack: string,
    private readonly project: string,
  ) {}

  /** Returns undefined if the backend is not a local folder. */
  static of(url: string, stack: string, inProject = project): StateFiles | undefined {
    const folder = folderOf(url);
    return folder === undefined ? undefined : new StateFiles(path.join(folder, ".pulumi"), stack, inProject);
  }

  /** Returns undefined if only Pulumi can tell, for example because the state is compressed. */
  read(): StackState | "absent" | undefined {
    const [file, ...others] = this.#states();
    if (file === undefined) return "absent";
    const state = others.length === 0 && file === `${this.#base}.json` ? stateIn(file) : undefined;
    return state === "damaged" ? undefined : state;
  }

  /** If the state was cut off, as on a full disk, lists its intact copies, newest first. */
  copies(): { readonly file: string; readonly state: StackState }[] | undefined {
    const [file] = this.#states();
    if (file === undefined || stateIn(file) !== "damaged") return undefined;
    const intact = [`${file}.bak`, ...entryPaths(this.#folder("backups")).reverse()].flatMap((copy) => {
      const state = stateIn(copy);
      return typeof state === "object" ? [{ file: copy, state }] : [];
    });
    return intact.toSorted((a, b) => timeOf(b.state) - timeOf(a.state));
  }

  /** Each lock's id is its file. */
  locks(): StackLock[] {
    return [this.#folder("locks/organization"), path.join(this.root, "locks", this.stack)]
      .flatMap(entryPaths)
      .filter((file) => file.endsWith(".json"))
      .flatMap((id): StackLock[] => {
        try {
          const holder = JSON.parse(readFileSync(id, "utf8")) as Omit<LockHolder, "time">;
          return [{ id, holder: { ...holder, time: Date.parse(holder.timestamp) } }];
        } catch (error) {
          return existsSync(id) ? [{ id, isCutOff: error instanceof SyntaxError }] : [];
        }
      });
  }

  /** Deletes the state, with its backups, history and locks. */
  remove(): void {
    for (const kind of ["history", "locks/organization"])
      rmSync(this.#folder(kind), { recursive: true, force: true });
    this.removeBackups();
    for (const file of this.#states())
      for (const one of [`${file}.attrs`, file]) rmSync(one, { force: true });
  }

  removeBackups(): void {
    rmSync(this.#folder("backups"), { recursive: true, force: true });
    for (const file of this.#variants())
      for (const ending of [".bak.attrs", ".bak"]) rmSync(file + ending, { force: true });
  }

  get #base(): string {
    return this.#folder("stacks");
  }

  #folder(kind: string): string {
    return path.join(this.root, kind, this.project, this.stack);
  }

  /** The second folder is that of the layout that predates projects. */
  #variants(): string[] {
    return [this.#base, path.join(this.root, "stacks", this.stack)].flatMap((base) =>
      ["json", "json.gz", "json.zst"].map((ending) => `${base}.${ending}`),
    );
  }

  /** @throws if the backend's folder cannot be read */
  #states(): string[] {
    return this.#variants().filter((file) => statSync(file, { throwIfNoEntry: false }) !== undefined);
  }
}

/** When Pulumi wrote a state. */
function timeOf({ manifest }: StackState): number {
  return Date.parse(manifest?.time ?? "") || 0;
}

function stateIn(file: string): StackState | "damaged" | undefined {
  if (file.includes(".json.zst")) return undefined;
  try {
    const bytes = readFileSync(file);
    const text = /\.gz(?:\.bak)?$/.test(file) ? gunzipSync(bytes) : bytes;
    return (JSON.parse(text.toString()) as { checkpoint: { latest?: StackState } }).checkpoint.latest ?? {};
  } catch (error) {
    const isCutOff = error instanceof SyntaxError || (error as NodeJS.ErrnoException).code?.startsWith("Z_");
    return isCutOff === true ? "damaged" : undefined;
  }
}

/** Lists the stacks of our private backend. */
export function privateStacks(url: string): string[] {
  return namesIn(path.join(StateFiles.of(url, "")?.root ?? "", "stacks", project)).flatMap(
    (file) => /^(.*)\.json(?:\.gz|\.zst)?$/.exec(file)?.[1] ?? [],
  );
}
