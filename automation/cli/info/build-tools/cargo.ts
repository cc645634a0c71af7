import type { Detector } from "./project";

/** Cargo locks its target folder while it builds, and never caches a test's result. */
export const cargo: Detector = (project) => {
  if (!project.has("Cargo.toml")) return undefined;
  const mentions = (text: RegExp): boolean => project.find(/\.rs$/, text) !== undefined;
  // Tests that need a cluster are usually marked `#[ignore]`, and cargo skips them by default.
  const ignored = mentions(/^\s*#\[ignore\b/m);
  const run = [
    ...["cargo", "test"],
    // Otherwise a workspace with a root package tests only that package.
    ...(/^\s*\[workspace[\].]/m.test(project.text("Cargo.toml")) ? ["--workspace"] : []),
    // Leave out the examples in comments, because those that are marked `ignore` would run too, and need not compile.
    ...(ignored && mentions(/```.*\bignore\b/) ? ["--tests"] : []),
  ];
  return {
    file: "Cargo.toml",
    command: [...run, "--no-fail-fast", ...(ignored ? ["--", "--include-ignored"] : [])],
    build: [...run, "--no-run"],
  };
};
