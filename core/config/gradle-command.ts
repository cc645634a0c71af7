/** Warns about `gradle cleanTest test`, which earlier releases of `init` wrote. */
export function gradleWarnings([program = "", ...args]: readonly string[]): string[] {
  if (!/(?:^|\/)gradlew?$/.test(program) || !args.includes("cleanTest")) return [];
  return [
    "test.command: Gradle may replay cached tests despite cleanTest, and parallel cells delete each other's results\n  copy command, build and junit from a new file: mesos-matrix init new-matrix.yaml",
  ];
}
