import type { Detector } from "./project";

/** An sbt server keeps the environment that it started with, so each cell must start an sbt of its own. */
export const sbt: Detector = (project, { jar }) => {
  if (!project.has("build.sbt")) return undefined;
  const version = /^\s*sbt\.version\s*=\s*(\d+)\.(\d+)/m.exec(project.text("project/build.properties"));
  const [major = 1, minor = 1] = version?.slice(1).map(Number) ?? [];
  // The slash came with sbt 1.1, and later versions deprecate the colon.
  const compile = major === 0 || (major === 1 && minor === 0) ? "test:compile" : "Test/compile";
  // `forcestart` starts sbt although the user's IDE is starting one too, instead of asking what to do.
  const run = ["sbt", "--batch", ...(major >= 2 ? ["--server"] : []), "-Dsbt.server.forcestart=true"];
  return {
    file: "build.sbt",
    // Since sbt 2, `test` skips the tests that have passed before.
    command: [...run, major >= 2 ? "testFull" : "test"],
    // `test.env` does not apply to the build.
    build: ["env", "SBT_NATIVE_CLIENT=false", ...run, compile, ...(jar === true ? ["package"] : [])],
    env: { SBT_NATIVE_CLIENT: "false" },
    junit: "**/test-reports/*.xml",
    turns: "sbt writes to the same target folders in every cell",
  };
};
