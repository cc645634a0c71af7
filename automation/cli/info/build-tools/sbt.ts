import type { Detector } from "./project";

/** An sbt server keeps the environment that it started with, so each cell must start an sbt of its own. */
export const sbt: Detector = (project, { jar }) => {
  if (!project.has("build.sbt")) return undefined;
  const major = Number(
    /^\s*sbt\.version\s*=\s*(\d+)/m.exec(project.text("project/build.properties"))?.[1] ?? 1,
  );
  // `forcestart` starts sbt although the user's IDE is starting one too, instead of asking what to do.
  const run = ["sbt", "--batch", ...(major >= 2 ? ["--server"] : []), "-Dsbt.server.forcestart=true"];
  return {
    file: "build.sbt",
    // Since sbt 2, `test` skips the tests that have passed before.
    command: [...run, major >= 2 ? "testFull" : "test"],
    // `test.env` does not apply to the build.
    build: ["env", "SBT_NATIVE_CLIENT=false", ...run, "Test/compile", ...(jar === true ? ["package"] : [])],
    env: { SBT_NATIVE_CLIENT: "false" },
    junit: "**/test-reports/*.xml",
    turns: "sbt writes to the same target folders in every cell",
  };
};
