// A stack's cluster is what its program declares, so `--against` evaluates the program of each side.
import * as path from "node:path";
import { stackOfFile } from "../../core/config/files/load";
import {
  type Evaluation,
  EvaluationError,
  evaluateProgram,
  hasOwnProgram,
} from "../../core/config/stack/evaluation";
import { STILL_ENCRYPTED } from "../../core/config/stack/encrypted-values";
import { projectCandidates, type ProjectFile } from "../../core/config/stack/project-config";
import { guardedFolder } from "../../core/system/temp-folders";
import type { Change } from "../../core/model/changes";
import { secretNameEnd } from "../../core/redaction/values";
import type { Base } from "./base";
import { copyCommit } from "./files/commit-copy";
import { otherResources } from "./program-changes";
import { type ConfigSide, shownPath } from "./side";
import { foldersAbove } from "./stack-source";

/** On these events, GitHub gives a job the repository's secrets even if a fork has caused them. */
const privilegedEvents = ["pull_request_target", "workflow_run", "issue_comment"];

/** The first of these that a folder has says which packages are installed there. */
const packageLists = [
  "package-lock.json",
  "npm-shrinkwrap.json",
  "pnpm-lock.yaml",
  "yarn.lock",
  "package.json",
];

/** Evaluates the programs of a preview's two sides, and collects what that leaves open. */
export class Programs implements Disposable {
  readonly doubts = new Set<string>();
  readonly notCompared = new Set<string>();
  readonly #base: Base;
  readonly #evaluations = new Map<string, Promise<Evaluation | undefined>>();
  #copy: ReturnType<typeof guardedFolder> | undefined;

  constructor(base: Base) {
    this.#base = base;
  }

  /** Returns a side whose stacks get their clusters from their programs. */
  of(side: ConfigSide): ConfigSide {
    const evaluate = (file: string): Promise<Evaluation | undefined> => {
      const key = `${side === this.#base.after} ${file}`;
      return this.#evaluations.getOrInsertComputed(key, () => this.#evaluate(side, file));
    };
    return { ...side, evaluate };
  }

  [Symbol.dispose](): void {
    this.#copy?.[Symbol.dispose]();
  }

  async #evaluate(side: ConfigSide, file: string): Promise<Evaluation | undefined> {
    const { after, kind, name, revision } = this.#base;
    // An earlier copy of a stack's config is a config for the same stack.
    const stackFile = kind === "file" && file === side.file ? after.file : file;
    const project = await nearestProject(side, stackFile);
    if (project === undefined || !hasOwnProgram(project)) return undefined;
    const event = process.env.GITHUB_EVENT_NAME ?? "";
    if (privilegedEvents.includes(event))
      throw new EvaluationError(file, `a job of the event ${event} has secrets; use pull_request`);
    if ((process.env.PREVIEW_TOKEN ?? "") !== "")
      throw new EvaluationError(
        file,
        "this job has PREVIEW_TOKEN; post the note from another, as gitlab-preview.yml does",
      );
    if (!project.onDisk && revision !== undefined) {
      if (this.#copy === undefined) {
        this.#copy = guardedFolder("program");
        await copyCommit(revision.git, revision.commit, this.#copy.path);
      }
      await this.#comparePackages(side, path.dirname(project.file));
    }
    const found = await side.tree.find(file);
    const config = {
      file: found?.real ?? file,
      text: found === undefined ? "{}" : await side.tree.read(found),
    };
    try {
      const evaluation = evaluateProgram(
        { stack: stackOfFile(stackFile) ?? "", project, config },
        // A secret cannot change without its ciphertext, so a preview needs no passphrase.
        {
          reveal: (ciphertext) => ciphertext,
          env: withoutSecrets(),
          root: project.onDisk ? "" : this.#copy?.path,
        },
      );
      for (const { unknown, hasTransforms, shown } of evaluation.clusters) {
        for (const key of unknown) this.notCompared.add(`${key} (unknown until the update)`);
        if (hasTransforms === true)
          this.notCompared.add(`the transforms of ${shown} (applied only by Pulumi)`);
      }
      for (const query of evaluation.queries)
        this.notCompared.add(`what the program reads from ${query} (not available here)`);
      return evaluation;
    } catch (error) {
      if (side === after || !(error instanceof EvaluationError)) throw error;
      throw new EvaluationError(file, `in ${name}, ${error.reason}`);
    }
  }

  async #comparePackages(before: ConfigSide, project: string): Promise<void> {
    const { after } = this.#base;
    const idOf = async ({ tree }: ConfigSide, file: string): Promise<string | undefined> => {
      const found = await tree.find(file);
      return found && (await tree.list(found)).get("")?.id;
    };
    for (const folder of foldersAbove(path.relative(before.top, project) || "."))
      for (const file of packageLists.map((name) => path.join(before.top, folder, name))) {
        const was = await idOf(before, file);
        const is = await idOf(after, file);
        if (was !== is)
          this.doubts.add(
            `${shownPath(after, file)} changed, but both programs ran with the installed packages`,
          );
        if ((was ?? is) !== undefined) break;
      }
  }
}

/**
 * Compares the resources that two programs declare besides their clusters.
 * @param changed the clusters whose own changes explain those of their resources
 */
export function otherChanges(before: Evaluation, after: Evaluation, changed: readonly string[]): Change[] {
  const [olds, news] = [before, after].map(
    ({ resources }) =>
      new Map(
        resources
          .filter(({ name }) => !changed.some((cluster) => name.startsWith(`${cluster}/`)))
          .map((one) => [`${one.name} ${one.type}`, one]),
      ),
  );
  const all = [...new Map([...(olds ?? []), ...(news ?? [])])].sort(([a], [b]) => (a < b ? -1 : 1));
  return otherResources(
    all.flatMap(([key, { name, type }]) => {
      const was = olds?.get(key)?.inputs;
      const is = news?.get(key)?.inputs;
      const operation = was === undefined ? "create" : is === undefined ? "delete" : "update";
      return was === is ? [] : [{ name, type, operation } as const];
    }),
  );
}

async function nearestProject(
  { tree }: ConfigSide,
  stackFile: string,
): Promise<(ProjectFile & { readonly onDisk: boolean }) | undefined> {
  for (const file of projectCandidates(stackFile)) {
    const found = await tree.find(file);
    if (found === undefined) continue;
    const folder = (await tree.find(path.dirname(file)))?.real ?? "";
    return {
      file: path.join(folder, path.basename(file)),
      text: await tree.read(found),
      onDisk: found.onDisk,
    };
  }
  return undefined;
}

/** Keeps credentials out of the program's errors, which a comment shows. It does not confine a hostile program. */
function withoutSecrets(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env)
      .filter(([name]) => !/^(?:PULUMI_|SSH_AUTH_SOCK$)/.test(name))
      .map(([name, value]) => [name, secretNameEnd.test(name) ? STILL_ENCRYPTED : value]),
  );
}
