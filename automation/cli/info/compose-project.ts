// Finds the Compose file that `init` starts from.
import * as path from "node:path";
import { runCompose } from "../../../core/config/compose/run";
import { documentOf, mappingAt } from "../../../core/config/compose/file-text";
import { isMapping } from "../../../core/base/json";
import { ConfigError, orProblems } from "../../../core/validation/problem";
import { printableLines } from "../../../core/base/text";
import { type FoundCompose, withGuessedRoles } from "../../../core/config/compose/into-config";
import { Project } from "./build-tools/project";

const anyName = /(?:^|\/)(?:[^/]*compose(?:[-._][^/]*)?|fig)\.ya?ml$/;
const usualName = /(?:^|\/)(?:docker-)?compose\.ya?ml$/;
const testName = /^(?:sut|e2e|(?:i|e2e[-_]|integration[-_]?)?tests?)$/;

/** Compose takes a moment for each file, and a repository of examples may have hundreds. */
const mostFiles = 8;

/** Looks for the Compose file with the project's Mesos. Prefers one with a test, then one with more than Mesos, then the usual name. */
export function findComposeFile(
  folder: string,
  config: string,
  hasTest = true,
): { found?: FoundCompose; notes: string[] } {
  const tree = new Project(folder);
  const files = tree
    .files(anyName)
    .filter((file) => !isLeftAlone(tree, file))
    .toSorted((a, b) => Number(usualName.test(b)) - Number(usualName.test(a)));
  const unnamed = tree.files(/\.ya?ml$/).filter((file) => !anyName.test(file) && !isLeftAlone(tree, file));
  const read = [...files, ...unnamed]
    .filter((file) =>
      /mesos(?![_-]matrix)|\b5050\b|zk:\/\//i.test(
        tree.text(file).replaceAll(/^\s*#.*|\$\{MESOS_MATRIX_.*/gm, ""),
      ),
    )
    .filter((file) => files.includes(file) || hasServices(tree.text(file)))
    .slice(0, mostFiles)
    .map((file) => orProblems(() => readCompose(tree, withOverrides(tree, file), hasTest)));
  const withMesos = read.flatMap((one) =>
    one instanceof ConfigError || one.selection.replaced.length === 0 ? [] : one,
  );
  const found =
    withMesos.find(({ request }) => request.test !== undefined) ??
    withMesos.find(({ selection }) => selection.chosen.length > 0) ??
    withMesos[0];
  const [first] = read;
  const unread =
    first instanceof ConfigError
      ? [`nothing was taken from ${first.message}\n  then remove ${config}, and run init again`]
      : [];
  if (found === undefined) {
    const hints = files
      .slice(0, 1)
      .map(
        (file) =>
          `to start the services of ${file} too, write "containers: ${file}" under "cluster:" in ${config}\n  they do not get the test's "env:", so use \${MESOS_MATRIX_MASTER} in ${file}\n  if some of them are Mesos, list those under masters, agents and zookeeper (docs/containers.md)`,
      );
    return { notes: (unread.length > 0 ? unread : hints).map(printableLines) };
  }
  const [used = ""] = found.request.files;
  const beside = files.filter(
    (file) =>
      path.dirname(file) === path.dirname(used) && !found.project.texts.has(path.resolve(folder, file)),
  );
  const others = new Set(
    [...withMesos.map(({ request }) => request.files[0]), ...beside].filter((file) => file !== used),
  );
  const unused = others.size === 0 ? [] : [`not used: ${[...others].join(", ")}`];
  return { found, notes: [...unread, ...unused].map(printableLines) };
}

/**
 * Reads the files that the user has named, as `docker compose -f` does.
 * @throws ConfigError if Compose cannot read them
 */
export function givenComposeFiles(
  folder: string,
  files: readonly string[],
  hasTest: boolean,
): { found: FoundCompose; notes: string[] } {
  const relative = files.map((file) => path.relative(folder, path.resolve(folder, file)));
  return { found: readCompose(new Project(folder), relative, hasTest), notes: [] };
}

function isLeftAlone(tree: Project, file: string): boolean {
  return /\.override\.|(?:^|\/)testdata\//.test(file) || /^apiVersion:/m.test(tree.text(file));
}

/** Recognises a Compose file by its contents. The services of CI systems are lists, or are not at the top. */
function hasServices(text: string): boolean {
  const services = Object.values(mappingAt(documentOf(text), "services"));
  return services.some((one) => isMapping(one) && (typeof one.image === "string" || "build" in one));
}

/** A plain `docker compose up` would merge these files too. */
function withOverrides(tree: Project, file: string): string[] {
  const overrides = ["yaml", "yml"].map((end) => file.replace(/ya?ml$/, `override.${end}`));
  return [file, ...overrides.filter((one) => tree.has(one))];
}

function readCompose(tree: Project, files: readonly string[], hasTest: boolean): FoundCompose {
  const test = files
    .flatMap((file) => Object.keys(mappingAt(documentOf(tree.text(file)), "services")))
    .find((name) => hasTest && testName.test(name));
  const request = { files, test, services: undefined, profiles: [], empty: [] };
  return withGuessedRoles(
    request,
    runCompose(request, (one) => path.join(tree.folder, one)),
  );
}
