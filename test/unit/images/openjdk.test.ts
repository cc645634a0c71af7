import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as path from "node:path";
import * as jobs from "../../../core/images/build/download-job";
import * as debian from "../../../core/images/debian-base";
import { openjdkImage } from "../../../core/images/sources/openjdk";
import { root } from "../../helpers/harness";
import { needsProgram } from "../../helpers/needs";
import { replace } from "../../helpers/replace";
import { useScratch } from "../../helpers/scratch";
import { runOnImages } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";

describe("the channel from which agents get a version of Java", () => {
  const machine = useFakeMachine();
  const alias = "channel_alias: https://a.example";
  for (const [what, condarc, channel, env = {}] of [
    ["conda-forge by default", undefined, "conda-forge"],
    ["conda-forge if .condarc is broken", "channels: [broken", "conda-forge"],
    ["on the mirror in .condarc", `${alias}/conda/`, "https://a.example/conda/conda-forge"],
    [
      "first on the variable's mirror",
      alias,
      "https://b.example/conda-forge",
      { CONDA_CHANNEL_ALIAS: "https://b.example" },
    ],
    [
      "first on its own mirror",
      `${alias}\ncustom_channels: { conda-forge: https://c.example }`,
      "https://c.example/conda-forge",
    ],
  ] as const)
    it(`is ${what}`, async () => {
      machine.on(/^docker image inspect .*conda-client/, ({ args }) => runOnImages(args));
      replace(debian, "baseImage", () => "sha256:1");
      const downloads = replace(jobs, "runDownloadJob", () => Promise.reject(new Error("offline")));
      const read = (file: string): Buffer | undefined =>
        file === "/home/ann/.condarc" && condarc !== undefined ? Buffer.from(condarc) : undefined;
      const options = { onProgress: () => undefined, signal: undefined, registry: undefined, refresh: false };
      await assert.rejects(
        openjdkImage(8, "linux/amd64", options, { env, home: "/home/ann", read }),
        /offline/,
      );
      assert.partialDeepStrictEqual(JSON.parse(String(downloads[0]![0].files["request.json"])), { channel });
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
