import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as path from "node:path";
import { condaChannel } from "../../../core/images/sources/openjdk";
import { root } from "../../helpers/harness";
import { needsProgram } from "../../helpers/needs";
import { useScratch } from "../../helpers/scratch";

describe("the channel from which agents get a version of Java", () => {
  const channel = (condarc?: string, env = {}): string =>
    condaChannel({
      env,
      home: "/home/ann",
      read: (file) =>
        file === "/home/ann/.condarc" && condarc !== undefined ? Buffer.from(condarc) : undefined,
    });

  it("is conda-forge, unless conda's settings name a mirror", () => {
    assert.equal(channel(), "conda-forge");
    assert.equal(channel("channels: [broken"), "conda-forge");
    assert.equal(channel("channel_alias: https://a.example/conda/"), "https://a.example/conda/conda-forge");
    assert.equal(
      channel("channel_alias: https://a.example", { CONDA_CHANNEL_ALIAS: "https://b.example" }),
      "https://b.example/conda-forge",
    );
    assert.equal(
      channel("channel_alias: https://a.example\ncustom_channels: { conda-forge: https://c.example }"),
      "https://c.example/conda-forge",
    );
  });
});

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
