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
  const tests = [...(tags.length === 0 ? [] : [`-tags=${tags.join(",")}`]), ...packagesOf(project)];
  // Go cannot write JUnit files itself.
  const gotestsum = /^\s*(?:tool\s+)?gotest\.tools\/gotestsum\s*$/m.test(project.text("go.mod"));
  const run = gotestsum ? ["go", "tool", "gotestsum", `--junitfile=${out}/junit.xml`, "--"] : ["go", "test"];
  return {
    file,
    // `-count=1` disables the test cache, which would replay a test that has passed against another cluster.
    command: [...run, "-count=1", ...tests],
    // This compiles the tests without running them: `-exec true` replaces each test binary with `true`.
    build: ["go", "test", "-exec=true", ...tests],
    ...(gotestsum ? { junit: "junit.xml" } : {}),
  };
};

/** `./...` stops at the boundary of a module, so a workspace needs one pattern for each of its modules. */
function packagesOf(project: Project): string[] {
  const work = project.text("go.work").replaceAll(/\/\/.*/g, "");
  const modules = [...work.matchAll(/^\s*use\s*(?:\(([^)]*)\)|(.+))/gm)]
    .flatMap(([, block, single = ""]) => (block ?? single).split("\n"))
    .map((line) =>
      line
        .trim()
        .replace(/^"(.*)"$/, "$1")
        .replace(/\/$/, ""),
    )
    .filter((folder) => folder !== "");
  return modules.length === 0
    ? ["./..."]
    : modules.map((folder) => `${/^[./]/.test(folder) ? "" : "./"}${folder}/...`);
}
