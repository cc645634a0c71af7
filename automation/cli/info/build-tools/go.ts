import * as path from "node:path";
import { shellWord } from "../../../../core/base/shell";
import { out, type Detector, type Project } from "./project";

/** The usual build tags of tests that need a cluster. Without its tag, a test file is silently left out. */
const usualTags = ["integration", "e2e", "mesos"];

export const go: Detector = (project) => {
  const file = ["go.work", "go.mod"].find((name) => project.has(name));
  if (file === undefined) return undefined;
  const tags = usualTags.filter(
    (tag) =>
      project.find(/_test\.go$/, new RegExp(`^//(?:go:build| \\+build) .*(?<![!\\w])${tag}\\b`, "m")) !==
      undefined,
  );
  const tagged = tags.length === 0 ? [] : [`-tags=${tags.join(",")}`];
  const modules = modulesOf(project);
  // `-count=1` disables the test cache, which would replay a test that has passed against another cluster.
  const options = ["-count=1", ...tagged];
  // This compiles the tests without running them: `-exec true` replaces each test binary with `true`.
  const build = goTest(["-exec=true", ...tagged], modules);
  // Go cannot write JUnit files itself.
  if (!/^\s*(?:tool\s+)?gotest\.tools\/gotestsum\s*$/m.test(project.text("go.mod")))
    return { file, command: goTest(options, modules), build };
  const tests =
    modules.separate.length === 0
      ? ["--", ...options, ...modules.packages]
      : ["--raw-command", "--", ...goTest(["-json", ...options], modules)];
  const command = ["go", "tool", "gotestsum", `--junitfile=${out}/junit.xml`, ...tests];
  return { file, command, build, junit: "junit.xml" };
};

interface Modules {
  /** The patterns of the packages that one `go test` in the project's folder can reach. */
  readonly packages: readonly string[];
  /** The folders of the other modules that have tests. */
  readonly separate: readonly string[];
  readonly hasWorkspace: boolean;
}

/** Returns a command that tests every module, even after one has failed. */
function goTest(options: readonly string[], { packages, separate, hasWorkspace }: Modules): string[] {
  const run = ["go", "test", ...options];
  if (separate.length === 0) return [...run, ...packages];
  const line = (words: readonly string[]): string => words.map(shellWord).join(" ");
  // Go refuses to test a module that the enclosing workspace does not use.
  const alone = `${hasWorkspace ? "GOWORK=off " : ""}${line([...run, "./..."])}`;
  const steps = [
    ...(packages.length === 0 ? [] : [line([...run, ...packages])]),
    ...separate.map((folder) => `(cd ${shellWord(`./${folder}`)} && ${alone})`),
  ];
  return ["sh", "-c", ["failed=0", ...steps.map((step) => `${step} || failed=1`), "exit $failed"].join("; ")];
}

/** `./...` stops at the boundary of a module, so a workspace needs one pattern for each of its modules. */
function modulesOf(project: Project): Modules {
  const used = workspaceFolders(project);
  const main = used.length === 0 ? ["."] : used;
  const isMain = (folder: string): boolean => main.some((one) => path.normalize(one) === folder);
  const separate = modulesWith(/_test\.go$/, project).filter((folder) => !isMain(folder));
  // `go test` fails in a module without packages, so leave the main modules out if all code is elsewhere.
  const needed = separate.length === 0 || modulesWith(/\.go$/, project).some(isMain) ? main : [];
  return {
    packages: needed.map((folder) => `${/^[./]/.test(folder) ? "" : "./"}${folder}/...`),
    separate,
    hasWorkspace: project.has("go.work"),
  };
}

function workspaceFolders(project: Project): string[] {
  const work = project.text("go.work").replaceAll(/\/\/.*/g, "");
  return [...work.matchAll(/^\s*use\s*(?:\(([^)]*)\)|(.+))/gm)]
    .flatMap(([, block, single = ""]) => (block ?? single).split("\n"))
    .map((line) =>
      line
        .trim()
        .replace(/^"(.*)"$/, "$1")
        .replace(/\/$/, ""),
    )
    .filter((folder) => folder !== "");
}

/** Lists the folders of the modules that have such files, apart from those that Go itself ignores. */
function modulesWith(pattern: RegExp, project: Project): string[] {
  const moduleOf = (file: string): string[] => {
    const folder = path.dirname(file);
    if (project.has(path.join(folder, "go.mod"))) return [folder];
    return folder === "." ? [] : moduleOf(folder);
  };
  const files = project.files(pattern).filter((file) => !/(?:^|\/)(?:_|testdata\/)/.test(file));
  return [...new Set(files.flatMap(moduleOf))].sort();
}
