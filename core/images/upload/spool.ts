// Pulumi starts one process per image and host. They share a folder, so that each image is saved once, each layer is
// compressed once, and progress has one total.
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import * as path from "node:path";
import { lockHolderOf, takeLock, waitForLock } from "../../system/lock-file";
import { stateDir } from "../../system/paths";
import { withBuildLock } from "../one-builder";

/** One upload's use of the shared folder. The last upload to leave removes the folder. */
export interface Spool extends Disposable {
  readonly folder: string;
  /** Unique to this upload. */
  readonly member: string;
}

/** Joins the running uploads of a group, such as a cluster. Also removes the folders that killed uploads have left. */
export function joinSpool(group: string): Spool {
  const root = path.join(stateDir(), "uploads");
  const folder = path.join(root, createHash("sha256").update(group).digest("hex").slice(0, 16));
  const member = randomUUID();
  mkdirSync(root, { recursive: true, mode: 0o700 });
  removeUnused(root);
  using _joining = waitForLock(`${root}.lock`, "starts an upload");
  mkdirSync(folder, { recursive: true });
  const membership = takeLock(path.join(folder, `${member}.lock`), "uploads an image");
  return {
    folder,
    member,
    [Symbol.dispose]: () => {
      membership.release();
      removeUnused(root);
    },
  };
}

/** Returns the path of a shared file. The first upload that needs the file writes it, while the others wait. */
export async function sharedFile(
  { folder, member }: Spool,
  name: string,
  signal: AbortSignal | undefined,
  write: (draft: string) => Promise<void>,
): Promise<string> {
  const file = path.join(folder, name);
  if (existsSync(file)) return file;
  await withBuildLock(file, { onProgress: () => undefined, signal }, async () => {
    if (existsSync(file)) return;
    const draft = `${file}.${member}`;
    try {
      await write(draft);
      renameSync(draft, file);
    } finally {
      rmSync(draft, { force: true });
    }
  });
  return file;
}

function removeUnused(root: string): void {
  for (const folder of retireUnused(root)) rmSync(folder, { recursive: true, force: true });
}

/** Only renames the folders, because deleting large files would hold the lock for too long. */
function retireUnused(root: string): string[] {
  using _lock = waitForLock(`${root}.lock`, "cleans up after uploads");
  return readdirSync(root, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => {
      const folder = path.join(root, name);
      if (name.endsWith(".unused")) return folder;
      const isMember = (file: string): boolean =>
        file.endsWith(".lock") && lockHolderOf(path.join(folder, file)) !== undefined;
      if (readdirSync(folder).some(isMember)) return [];
      const retired = path.join(root, `${randomUUID()}.unused`);
      renameSync(folder, retired);
      return retired;
    });
}
