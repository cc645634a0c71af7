import { mkdtempSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";

/** Gives each test of the current suite an empty state folder. */
export function useStateFolder(): void {
  const { XDG_STATE_HOME } = process.env;
  let folder = "";
  beforeEach(() => {
    process.env.XDG_STATE_HOME = folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-test-"));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
    if (XDG_STATE_HOME === undefined) delete process.env.XDG_STATE_HOME;
    else process.env.XDG_STATE_HOME = XDG_STATE_HOME;
  });
}
