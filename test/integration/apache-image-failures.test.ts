import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createServer } from "node:http";
import { findImage } from "../../core/images/engine-images";
import {
  libraryOrder,
  pipFailure,
  programsImage,
  releaseImage,
} from "../../core/images/sources/apache/apache";
import { apacheLibrary } from "../../core/mesos/images/apache";
import { PreconditionError } from "../../core/base/errors";
import { listen } from "../helpers/free-port";
import { quietOptions, uniqueName } from "../helpers/harness";

const library = apacheLibrary("1.4.3")!;

describe("a failed build of the apache image", () => {
  const reference = `mesos-matrix/${uniqueName("broken")}:1`;
  let programs: string;
  before(async () => {
    programs = (await programsImage(quietOptions)).id;
  });

  const refused = (expected: RegExp, what = library): Promise<void> =>
    assert.rejects(releaseImage(reference, what, programs, quietOptions), (error) => {
      assert.ok(error instanceof PreconditionError);
      assert.match(error.message, /^image: apache: Mesos 1\.4\.3 cannot be built: /);
      assert.match(error.message, expected);
      return true;
    });
  afterEach(async () => {
    assert.equal(await findImage(reference), undefined, "no image is left for a later run to pick up");
  });

  it("reports an unreachable package index", async () => {
    const before = { ...process.env };
    Object.assign(process.env, { PIP_INDEX_URL: "http://127.0.0.1:1/simple", PIP_RETRIES: "0" });
    try {
      await refused(/the package index does not answer/);
    } finally {
      process.env = before;
    }
  });

  it("reports a library that does not match its published checksum", () =>
    refused(/not the one that was published/, { ...library, sha256: "0".repeat(64) }));

  it("stops when it is interrupted during the download, and leaves no image behind", async () => {
    const cancel = new AbortController();
    // A stand-in for the package index never answers, so the interruption always comes during the download.
    const index = createServer(() => cancel.abort());
    const port = await listen(index);
    const before = { ...process.env };
    Object.assign(process.env, { PIP_INDEX_URL: `http://127.0.0.1:${port}/simple`, PIP_RETRIES: "0" });
    try {
      await assert.rejects(
        releaseImage(reference, library, programs, { ...quietOptions, signal: cancel.signal }),
        (error) => cancel.signal.aborted && error === cancel.signal.reason,
      );
    } finally {
      process.env = before;
      index.close().closeAllConnections();
    }
  });

  it("fails with a clear error if the disk is full", async () => {
    const args = ["run", "--rm", "--interactive", "--tmpfs", "/tmp:size=20m", programs, "python3"];
    const ended = await new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
      const child = execFile(
        "docker",
        [...args, "/opt/mesos-matrix/release/library.py"],
        { encoding: "buffer", maxBuffer: 2 ** 28 },
        (error, stdout, stderr) =>
          resolve({ code: error?.code, stdout: stdout.toString(), stderr: stderr.toString() }),
      );
      child.stdin?.end(`${libraryOrder(library).input}\n`);
    });
    assert.notEqual(ended.code, undefined);
    assert.equal(ended.stdout, "");
    assert.match(pipFailure(ended.stderr), /disk is full/);
  });
});
