import assert from "node:assert/strict";
import * as path from "node:path";
import { imageRequestKeys } from "../../../core/images/resolve";
import { sourceHash } from "../../../core/images/sources/source-files";
import { Scratch } from "../../helpers/harness";
import { clusterSpec } from "../fixtures";

describe("what a stack stores of an image that is made from the user's files", () => {
  const keyOf = (file: string): string | undefined =>
    imageRequestKeys(clusterSpec({ masters: { ...clusterSpec().masters, image: { kind: "archive", file } } }))
      .masters;

  it("names no folder of this machine", () => {
    assert.equal(keyOf(path.resolve("build/mesos.tar")), keyOf("./build/mesos.tar"));
    assert.doesNotMatch(keyOf("/home/ann/mesos.tar") ?? "ann", /ann/);
    assert.notEqual(keyOf("/home/ann/mesos.tar"), keyOf("/home/ann/other.tar"));
  });

  it("has the names of its build arguments, but not their values", () => {
    const image = { kind: "build", context: ".", dockerfile: undefined, args: { TOKEN: "s3cret" } } as const;
    const { masters = "" } = imageRequestKeys(clusterSpec({ masters: { ...clusterSpec().masters, image } }));
    assert.match(masters, /"args":\{"TOKEN":""\}/);
  });

  it("is the same for another checkout, until a file that reaches the image changes", async () => {
    using first = new Scratch();
    using second = new Scratch();
    for (const scratch of [first, second]) {
      scratch.file("Dockerfile", "FROM scratch\nCOPY . /\n");
      scratch.file(".dockerignore", "notes\n");
      scratch.file("notes", scratch.path);
    }
    const hash = ({ path: context }: Scratch): Promise<string | undefined> =>
      sourceHash({ kind: "build", context }, true);
    const pinned = await hash(first);
    assert.match(pinned ?? "", /^[0-9a-f]{12}$/);
    assert.equal(await hash(second), pinned);
    second.file("app", "new");
    assert.notEqual(await hash(second), pinned);
  });
});
