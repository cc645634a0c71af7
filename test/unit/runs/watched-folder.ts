import { existsSync, renameSync } from "node:fs";
import * as path from "node:path";
import { Scratch } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";

/** A temporary folder in which a test plays the user. */
export class WatchedFolder extends Scratch {
  #saves = 0;

  nameOf(file: string): string {
    return path.relative(this.path, file);
  }

  write(name: string, text: string): void {
    this.file(name, text);
  }

  /** Gives a file new content as many editors do, by renaming a temporary file. */
  save(name: string): void {
    this.write(`${name}.tmp`, `save ${++this.#saves}`);
    renameSync(this.at(`${name}.tmp`), this.at(name));
  }

  matrix(name: string, settings: Partial<Parameters<typeof matrixFile>[0]> = {}): void {
    this.write(name, matrixFile({ command: ["true"], ...settings }));
  }

  /** Commits files even if they are ignored. It creates the repository and the files if they are missing. */
  commit(...names: string[]): void {
    if (!existsSync(this.at(".git"))) this.git("init", "--quiet");
    for (const name of names) if (!existsSync(this.at(name))) this.write(name, "committed");
    this.git("add", "--force", "--", ...names);
    this.git("commit", "--quiet", "--message", "change");
  }
}
