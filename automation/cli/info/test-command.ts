import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import * as path from "node:path";

interface Project {
  /** Files that must all exist in the project's root folder. */
  readonly files: readonly string[];
  /** A pattern that the content of the first file must match. */
  readonly says?: RegExp;
  readonly command: readonly string[];
  /**
   * The command that compiles the tests in advance. It is set for tools that cannot safely run several builds
   * in one folder at the same time.
   */
  readonly build?: readonly string[];
  /** Extra arguments that make `build` package the project's jar as well. */
  readonly jar?: readonly string[];
}

/** The detected command for running a project's tests, and the file that it was detected from. */
export interface FoundTests extends Pick<Project, "command" | "build"> {
  readonly file: string;
}

/** Matches a real test script, but not the placeholder from `npm init` that only prints an error. */
const hasTests = /"test"\s*:\s*"(?!echo )/;

const rakeTests = /\bTestTask\b|\btask[ (]+(?::test\b|test:)/;

const mavenJar = ["package", "-DskipTests"];

/** How each kind of project runs its tests. The first match wins. */
const projects: readonly Project[] = [
  { files: ["package.json", "pnpm-lock.yaml"], says: hasTests, command: ["pnpm", "test"] },
  { files: ["package.json", "yarn.lock"], says: hasTests, command: ["yarn", "test"] },
  { files: ["package.json"], says: hasTests, command: ["npm", "test"] },
  // Disable test caching for Go and Gradle. Otherwise they would skip a test that has already passed, even
  // against a different cluster.
  {
    files: ["go.mod"],
    command: ["go", "test", "-count=1", "./..."],
    // This compiles the tests without running them: `-exec true` replaces each test binary with `true`.
    build: ["go", "test", "-exec=true", "./..."],
  },
  {
    files: ["gradlew"],
    command: ["./gradlew", "cleanTest", "test"],
    build: ["./gradlew", "testClasses"],
    jar: ["jar"],
  },
  {
    files: ["build.gradle"],
    command: ["gradle", "cleanTest", "test"],
    build: ["gradle", "testClasses"],
    jar: ["jar"],
  },
  {
    files: ["build.gradle.kts"],
    command: ["gradle", "cleanTest", "test"],
    build: ["gradle", "testClasses"],
    jar: ["jar"],
  },
  { files: ["mvnw"], command: ["./mvnw", "test"], build: ["./mvnw", "test-compile"], jar: mavenJar },
  { files: ["pom.xml"], command: ["mvn", "test"], build: ["mvn", "test-compile"], jar: mavenJar },
  { files: ["build.sbt"], command: ["sbt", "test"], build: ["sbt", "Test/compile"], jar: ["package"] },
  { files: ["Cargo.toml"], command: ["cargo", "test"], build: ["cargo", "test", "--no-run"] },
  { files: ["tox.ini"], command: ["tox"] },
  { files: [".rspec", "Gemfile"], command: ["bundle", "exec", "rspec"] },
  { files: [".rspec"], command: ["rspec"] },
  { files: ["Rakefile", "Gemfile"], says: rakeTests, command: ["bundle", "exec", "rake", "test"] },
  { files: ["Rakefile"], says: rakeTests, command: ["rake", "test"] },
  { files: ["Makefile"], says: /^test:/m, command: ["make", "test"] },
  {
    files: ["CMakeLists.txt"],
    says: /^\s*(?:enable_testing\s*\(|include\s*\(\s*CTest\b)/im,
    command: ["ctest", "--test-dir", "build", "--output-on-failure", "--no-tests=error"],
    build: ["sh", "-c", "cmake -B build && cmake --build build"],
  },
];

/**
 * Detects how the project in `folder` runs its tests.
 * @param needsJar whether the build must also package a jar, from which agents run the project's executor
 */
export function testCommand(folder: string, needsJar = false): FoundTests | undefined {
  const exists = (file: string): boolean => existsSync(path.join(folder, file));
  for (const { files, says, command, build, jar = [] } of projects) {
    const [file = ""] = files;
    if (
      files.every(exists) &&
      (says === undefined || says.test(readFileSync(path.join(folder, file), "utf8")))
    ) {
      const all = moreArguments(folder, file, command);
      const before = build === undefined ? {} : { build: needsJar ? [...build, ...jar] : build };
      return { file, command: [...command, ...all], ...before };
    }
  }
  return pythonTests(folder);
}

/**
 * Flags that force a test runner to exit. A failed test usually leaves its Mesos subscription open, which
 * would keep the runner alive forever.
 */
const exitFlags: Readonly<Record<string, string>> = { jest: "--forceExit", mocha: "--exit" };

/** Returns the extra arguments that the test command needs in order to run against a cluster. */
function moreArguments(folder: string, file: string, [program]: readonly string[]): string[] {
  if (file === "Cargo.toml") return ignoresTests(folder) ? ["--", "--include-ignored"] : [];
  if (file !== "package.json") return [];
  // npm appends extra arguments to the last command in the script.
  const [script = "", tool = ""] =
    /"test"\s*:\s*"(?:[^"]*&& *)?(jest|mocha)(?: [^"&|;\\]*)?"/.exec(
      readFileSync(path.join(folder, file), "utf8"),
    ) ?? [];
  const flag = exitFlags[tool];
  if (flag === undefined || script.includes(flag)) return [];
  return program === "npm" ? ["--", flag] : [flag];
}

/**
 * Whether any Rust test is marked `#[ignore]`. Tests that need a cluster usually are, and cargo skips them by
 * default.
 */
function ignoresTests(folder: string): boolean {
  const place = path.join(folder, "tests");
  if (!existsSync(place)) return false;
  const files = readdirSync(place).filter((name) => name.endsWith(".rs"));
  return files.some((name) => /^\s*#\[ignore\b/m.test(readFileSync(path.join(place, name), "utf8")));
}

const pythonFile =
  /^(?:pyproject\.toml|setup\.(?:py|cfg)|pytest\.ini|requirements.*\.txt)$|^(?:test_.*|.*_test|conftest)\.py$/;

/**
 * The commands that run Python with a project's dependencies. Each command is paired with a file whose presence
 * shows that the project uses that package manager.
 */
const pythons: readonly (readonly [file: string, command: readonly string[]])[] = [
  [".venv/bin/python", [".venv/bin/python"]],
  ["venv/bin/python", ["venv/bin/python"]],
  ["uv.lock", ["uv", "run", "python"]],
  ["poetry.lock", ["poetry", "run", "python"]],
  ["Pipfile", ["pipenv", "run", "python"]],
];

/** Detects a Python project's test command: pytest if one of its files mentions pytest, otherwise unittest. */
function pythonTests(folder: string): FoundTests | undefined {
  const [, python] = pythons.find(([file]) => existsSync(path.join(folder, file))) ?? ["", ["python3"]];
  const files = ["", "tests", "test"].flatMap((place) => {
    const inside = path.join(folder, place);
    if (!existsSync(inside) || !statSync(inside).isDirectory()) return [];
    return readdirSync(inside).flatMap((name) => (pythonFile.test(name) ? [path.join(place, name)] : []));
  });
  const pytest = files.find((file) =>
    (file + readFileSync(path.join(folder, file), "utf8")).includes("pytest"),
  );
  if (pytest !== undefined) return { file: pytest, command: [...python, "-m", "pytest"] };
  const own = files.find((file) => /test[^/]*\.py$/.test(file));
  if (own === undefined) return undefined;
  const place = path.dirname(own);
  const where = place === "." ? [] : ["discover", "-s", place];
  return { file: own, command: [...python, "-m", "unittest", ...where] };
}
