import { cargo } from "./build-tools/cargo";
import { go } from "./build-tools/go";
import { gradle } from "./build-tools/gradle";
import { make } from "./build-tools/make";
import { maven } from "./build-tools/maven";
import { node } from "./build-tools/node";
import { Project, type Detector, type FoundTests, type TestNeeds } from "./build-tools/project";
import { python } from "./build-tools/python";
import { sbt } from "./build-tools/sbt";
import { tox } from "./build-tools/tox";

/** A tool whose commands do not depend on the project. */
interface PlainTool extends Omit<FoundTests, "file"> {
  /** Files that must all exist in the project's root folder. */
  readonly files: readonly string[];
  /** A pattern that the content of the first file must match. */
  readonly says?: RegExp;
}

const rakeTests = /\bTestTask\b|\btask[ (]+(?::test\b|test:)/;

const rubyTools: readonly PlainTool[] = [
  { files: [".rspec", "Gemfile"], command: ["bundle", "exec", "rspec"] },
  { files: [".rspec"], command: ["rspec"] },
  { files: ["Rakefile", "Gemfile"], says: rakeTests, command: ["bundle", "exec", "rake", "test"] },
  { files: ["Rakefile"], says: rakeTests, command: ["rake", "test"] },
];

const cmake: PlainTool = {
  files: ["CMakeLists.txt"],
  says: /^\s*(?:enable_testing\s*\(|include\s*\(\s*CTest\b)/im,
  command: ["ctest", "--test-dir", "build", "--output-on-failure", "--no-tests=error"],
  build: ["sh", "-c", "cmake -B build && cmake --build build"],
};

function plain({ files, says, ...tests }: PlainTool): Detector {
  const [file = ""] = files;
  return (project) =>
    files.every((one) => project.has(one)) && says?.test(project.text(file)) !== false
      ? { file, ...tests }
      : undefined;
}

/** The first tool that the project uses wins. */
const detectors = [
  node,
  go,
  gradle,
  maven,
  sbt,
  cargo,
  tox,
  ...rubyTools.map(plain),
  make,
  plain(cmake),
  python,
];

/** Detects how the project in `folder` runs its tests. */
export function testCommand(folder: string, needs: TestNeeds = {}): FoundTests | undefined {
  const project = new Project(folder);
  for (const detect of detectors) {
    const found = detect(project, needs);
    if (found !== undefined) return found;
  }
  return undefined;
}
