import { mkdirSync, readFileSync } from "node:fs";
import { mock } from "node:test";
import { initCommand } from "../../../automation/cli/info/init";
import * as messages from "../../../automation/cli/messages";
import { SampleProject } from "../../helpers/build-tools/sample-project";

/** Runs `mesos-matrix init` in this process, in a new project with these files. Returns the file that it writes. */
export function initIn(kind: "cluster" | "matrix", files: Readonly<Record<string, string>> = {}): string {
  using project = new SampleProject(files);
  mkdirSync(project.path, { recursive: true });
  const previous = process.cwd();
  process.chdir(project.path);
  mock.method(process.stdout, "write", () => true);
  mock.method(messages, "info", () => undefined);
  try {
    initCommand(undefined, { kind });
    return readFileSync(`${kind}.yaml`, "utf8");
  } finally {
    mock.reset();
    process.chdir(previous);
  }
}
