import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as path from "node:path";
import { root } from "../../helpers/harness";
import { needsProgram } from "../../helpers/needs";
import { useScratch } from "../../helpers/scratch";

needsProgram("python3").describe("the script that downloads Java", () => {
  const scratch = useScratch();

  /** Runs it with a stand-in for py-rattler that always aborts Python's shutdown. The real one does so by chance. */
  function install(outcome: string): { status: number | null; stderr: string } {
    scratch.file("request.json", { version: 8, platform: "linux-64", channel: "conda-forge", env: {} });
    scratch.file("pip.py", "");
    scratch.file(
      "modules/rattler.py",
      [
        "import atexit, os",
        "from unittest.mock import AsyncMock, Mock",
        "atexit.register(os.abort)",
        "solve = AsyncMock(return_value=[])",
        `install = AsyncMock(side_effect=${outcome})`,
        "def __getattr__(name): return Mock()",
      ].join("\n"),
    );
    const script = path.join(root, "images", "openjdk", "client", "install.py");
    const { status, stderr } = spawnSync("python3", [script], { cwd: scratch.path, encoding: "utf8" });
    return { status, stderr };
  }

  it("succeeds after an installation, even if the library would crash at exit", () => {
    assert.deepEqual(install("None"), { status: 0, stderr: "" });
  });

  it("fails with the library's error, and without that crash", () => {
    assert.deepEqual(install('OSError("403")'), { status: 1, stderr: "conda-forge: 403\n" });
  });
});
