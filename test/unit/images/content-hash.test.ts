import assert from "node:assert/strict";
import { chmodSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { useFakeMachine } from "../fake/machine";
import { imagesOf } from "./resolved";

describe("the name of a node's image with `build`", () => {
  const machine = useFakeMachine();
  const name = async (): Promise<string | undefined> =>
    (await imagesOf("mesos: { version: 1.8.1, image: { build: { context: rc } } }")).masters?.reference;

  beforeEach(() => {
    machine.hasImages = true;
    machine.file("rc/Dockerfile", "FROM scratch\n");
  });

  it("is the one that 0.10.0 stored, for empty, small and large files and for links", async () => {
    for (const size of [0, 1000, 256 * 1024 - 1, 256 * 1024, 700_000])
      writeFileSync(`rc/${size}.bin`, Buffer.alloc(size, "abcdefg"), { mode: 0o644 });
    symlinkSync("elsewhere", "rc/link");
    assert.equal(await name(), "mesos-matrix/build:d8dd7b95bcad");
  });

  it("changes only when a file's name, content, executable bit or type changes", async () => {
    const write = (text: string): void => writeFileSync("rc/run.sh", text, { mode: 0o644 });
    write("exit 0\n");
    const all = [await name()];
    for (const change of [
      () => write("exit 0\n"),
      () => write("exit 1\n"),
      () => chmodSync("rc/run.sh", 0o755),
      () => renameSync("rc/run.sh", "rc/other.sh"),
      () => {
        rmSync("rc/other.sh");
        symlinkSync("elsewhere", "rc/other.sh");
      },
    ]) {
      change();
      all.push(await name());
    }
    assert.deepEqual(
      all.map((one) => all.indexOf(one)),
      [0, 0, 2, 3, 4, 5],
    );
  });
});
