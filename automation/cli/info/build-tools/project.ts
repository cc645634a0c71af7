import { accessSync, constants, existsSync, readFileSync, statSync } from "node:fs";
import * as path from "node:path";
import { looseText } from "../../../../core/base/decode";
import { orUndefined } from "../../../../core/base/errors";
import { tryReadFolder } from "../../../../core/system/try-read";

/** How a project's tests run in a matrix. */
export interface FoundTests {
  /** The file that the tool was detected from. */
  readonly file: string;
  readonly command: readonly string[];
  /** The command that compiles the tests in advance, so that the cells do not all compile them in one folder. */
  readonly build?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly junit?: string;
  /** The reason why the cells must take turns, if they must. */
  readonly turns?: string;
  /** A file that the commands need in the project's folder. `init` copies it from `examples/`. */
  readonly script?: ProjectScript;
  /** Advice, for the user and as a comment in the matrix file. */
  readonly note?: string;
}

export interface ProjectScript {
  readonly file: string;
  /** Completes the sentence "wrote FILE, which ...". */
  readonly purpose: string;
}

/** What `init` found out about a project before it looks for the tests. */
export interface TestNeeds {
  /** Whether the build must also package a jar, from which agents run the project's executor. */
  readonly jar?: boolean | undefined;
  /** The project's own variable for the master's address. */
  readonly variable?: string | undefined;
}

/** Recognises one tool. Returns undefined if the project does not use it. */
export type Detector = (project: Project, needs: TestNeeds) => FoundTests | undefined;

/** The cell's own folder, as a matrix file refers to it. */
export const out = "${MESOS_MATRIX_OUT}";

/** Folders of third-party code and build output. */
const foreign = /^(?:\..*|node_modules|vendor|venv|target|build|dist|out)$/;
const maxFiles = 2000;
const maxFolders = 10_000;
const maxBytes = 200_000;

/** Reads the files of the project in a folder. All paths are relative to that folder. */
export class Project {
  constructor(readonly folder: string) {}

  has(file: string): boolean {
    return existsSync(path.join(this.folder, file));
  }

  /** Returns a file's text with plain line ends, or an empty string if the file is missing or unreadable. */
  text(file: string): string {
    return looseText(orUndefined(() => readFileSync(path.join(this.folder, file)))).replaceAll("\r\n", "\n");
  }

  /** Lists the project's own files whose paths match, nearest to the root first. */
  files(pattern: RegExp): string[] {
    const files: string[] = [];
    const folders = [""];
    for (const at of folders) {
      for (const entry of tryReadFolder(path.join(this.folder, at))) {
        const name = path.join(at, entry.name);
        if (entry.isDirectory() && !foreign.test(entry.name) && folders.length < maxFolders)
          folders.push(name);
        else if (
          entry.isFile() &&
          pattern.test(name) &&
          statSync(path.join(this.folder, name)).size < maxBytes
        )
          files.push(name);
      }
      if (files.length >= maxFiles) break;
    }
    return files.slice(0, maxFiles);
  }

  /** Returns the first of the project's own files whose path matches `files` and whose text matches `text`. */
  find(files: RegExp, text: RegExp): string | undefined {
    return this.files(files).find((file) => text.test(this.text(file)));
  }

  /** Returns the command that starts a tool: the project's wrapper script if it has one, and otherwise `program`. */
  wrapperOr(wrapper: string, program: string): string[] {
    if (!this.has(wrapper)) return [program];
    try {
      accessSync(path.join(this.folder, wrapper), constants.X_OK);
      return [`./${wrapper}`];
    } catch {
      // A wrapper that was committed on Windows is not executable.
      return ["sh", wrapper];
    }
  }
}
