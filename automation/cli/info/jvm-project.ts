import { existsSync } from "node:fs";
import * as path from "node:path";
import { gradleFiles } from "./build-tools/gradle";
import { sourcesMention } from "./master-variable";

const buildFiles = ["pom.xml", ...gradleFiles, "build.sbt"];

/** What a JVM project needs from its cluster. */
export interface JvmNeeds {
  /** The build file that marks the project as a JVM project. */
  readonly file: string;
  /** Whether the project has a custom executor, which needs Java on the agents. */
  readonly executor: boolean;
}

/**
 * Detects what a JVM project needs, or returns undefined for other projects. Every JVM project is assumed to
 * need libmesos, because many depend on the Mesos jar only indirectly.
 */
export function jvmNeeds(folder: string): JvmNeeds | undefined {
  const file = buildFiles.find((name) => existsSync(path.join(folder, name)));
  return file === undefined
    ? undefined
    : { file, executor: sourcesMention(folder, /\bMesosExecutorDriver\b/) };
}

/** Uncomments the keys that a JVM project needs in the text of a new cluster or matrix file. */
export function withJvmKeys(text: string, needs: JvmNeeds | undefined): string {
  if (needs === undefined) return text;
  // Custom executors need `image: apache`, because the registry images have either no Java or at most Java 8.
  const forExecutor = needs.executor ? ["java: true", "mesos: { image: apache }", "image: apache"] : [];
  const keys = ["libmesos: true", ...forExecutor];
  return text.replaceAll(/^( +)# (.*)$/gm, (line, indent: string, key: string) =>
    keys.includes(key) ? indent + key : line,
  );
}

/** Returns notes that tell the user which config keys were enabled for a JVM project, and why. */
export function jvmNotes(needs: JvmNeeds | undefined): string[] {
  if (needs === undefined) return [];
  return [
    `the test gets Mesos' native library (because of ${needs.file}); remove "libmesos: true" if it only uses HTTP`,
    ...(needs.executor ? ["the agents get Java, because the project uses MesosExecutorDriver"] : []),
  ];
}
