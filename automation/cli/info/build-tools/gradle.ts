import type { Detector } from "./project";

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
const extraTasks = ["integrationTest", "integTest", "intTest", "functionalTest", "e2eTest"];

/** Matches the usual reasons why a task is never up to date. Every cell would run it, and rewrite the shared jars. */
const neverUpToDate =
  /git-properties|\bbuildInfo\b|upToDateWhen\s*[({][^\n]*false|\bDate\(\)|\.now\(|currentTimeMillis/;

/** Gradle has no option that moves test results, so an init script gives each cell its own. */
export const gradle: Detector = (project, { jar }) => {
  const file = gradleFiles.find((name) => project.has(name));
  if (file === undefined) return undefined;
  const declares = (task: string): boolean =>
    project.find(
      buildScripts,
      new RegExp(
        `^(?!\\s*(?://|\\*)).*(?:\\b${task}\\b.*\\b(?:JvmTestSuite|Test)\\b|<(?:JvmTestSuite|Test)>\\("${task}")`,
        "m",
      ),
    ) !== undefined;
  const run = [...project.wrapperOr("gradlew", "gradle"), "test", ...extraTasks.filter(declares)];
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
  };
};
