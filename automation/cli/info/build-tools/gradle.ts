import { list, plural } from "../../../../core/base/text";
import type { Detector, Project } from "./project";

export const gradleFiles = [
  "build.gradle",
  "build.gradle.kts",
  "settings.gradle",
  "settings.gradle.kts",
  "gradlew",
];

const script = "mesos-matrix.gradle";
const buildScripts = /(?<!mesos-matrix)\.gradle(?:\.kts)?$/;

/** The usual names of tasks for tests that need a cluster. `gradle test` does not run them. */
const extraTasks = ["integrationTest", "integTest", "intTest", "functionalTest", "e2eTest", "systemTest"];

/** Matches a line that has the type of a test task or suite. */
const testType =
  /(?:\btype\s*:\s*|[(,<]\s*)(?:[\w.]+\.)?(?:Test|JvmTestSuite)(?:::class(?:\.java)?|\.class)?\s*(?:[),>{]|$)/;

/** The ways to declare a task, in Groovy and Kotlin. The group is its name. */
const declarations: readonly RegExp[] = [
  /\b(?:task|register|create|maybeCreate)(?:<[\w.]+>)?\s*\(\s*(?:name\s*[:=]\s*)?["']([\w-]+)["']/,
  /\btask\s+["']?([\w-]+)/,
  /\bval\s+(\w+)(?:\s*:\s*\w+)?\s+by\s+(?:tasks\.)?(?:registering|creating)\b/,
  /\b(\w+)\s*\(\s*JvmTestSuite\s*\)/,
];

/** Matches the usual reasons why a task is never up to date. Every cell would run it, and rewrite the shared jars. */
const neverUpToDate =
  /git-properties|\bbuildInfo\b|upToDateWhen\s*[({][^\n]*false|\bDate\(\)|\.now\(|currentTimeMillis/;

/** Gradle has no option that moves test results, so an init script gives each cell its own. */
export const gradle: Detector = (project, { jar }) => {
  const file = gradleFiles.find((name) => project.has(name));
  if (file === undefined) return undefined;
  const declared = testTasks(project);
  const others = declared.filter((task) => task !== "test" && !extraTasks.includes(task));
  const run = [
    ...project.wrapperOr("gradlew", "gradle"),
    "test",
    ...extraTasks.filter((task) => declared.includes(task)),
  ];
  // A cached configuration would bring back the folders and variables of another cell. The options are written as
  // properties, because older Gradle versions reject unknown flags.
  const cached = /^\s*(org\.gradle\.(?:unsafe\.)?(?:configuration-cache|isolated-projects))\s*[=:]\s*true/gm;
  const caches = [...project.text("gradle.properties").matchAll(cached)].map(([, name = ""]) => name);
  const options = [
    "-I",
    script,
    ...[...new Set(["org.gradle.configuration-cache", ...caches])].map((name) => `-D${name}=false`),
  ];
  const rebuilds = project.find(buildScripts, neverUpToDate);
  return {
    file,
    command: [...run, "--continue", ...options],
    build: [...run, ...(jar === true ? ["jar"] : []), "-PmesosMatrixBuild", ...options],
    junit: "gradle/**/TEST-*.xml",
    script: { file: script, purpose: "makes every cell run the tests" },
    ...(rebuilds === undefined ? {} : { turns: `${rebuilds} seems to rebuild some files in every build` }),
    ...(others.length === 0 ? {} : { note: otherTasksNote(others) }),
  };
};

/** Lists the tasks of type Test that the build scripts declare. */
function testTasks(project: Project): string[] {
  const names = project
    .files(buildScripts)
    .flatMap((file) =>
      project
        .text(file)
        .replaceAll(/([(,])\s*\n/g, "$1")
        .split("\n"),
    )
    .filter((line) => !/^\s*(?:\/[/*]|\*)/.test(line) && testType.test(line))
    .flatMap((line) => declarations.flatMap((pattern) => pattern.exec(line)?.[1] ?? []).slice(0, 1));
  return [...new Set(names)];
}

function otherTasksNote(tasks: readonly string[]): string {
  const which = `${plural(tasks.length, "task")} ${list(tasks, Infinity)}`;
  return `the test does not run Gradle's test ${which}; to add one, write it after "test" in both command and build`;
}
