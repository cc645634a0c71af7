import assert from "node:assert/strict";
import { commonPlatform } from "../../../core/hosts/platform";
import { copyName } from "../../../core/images/registry/for-platform";
import { refusalOf } from "../../../core/images/registry/pull";

describe("the platform of hosts", () => {
  it("follows from their kernels, whatever their shells print first", () => {
    assert.equal(commonPlatform({ a: "x86_64\n", b: "Welcome!\nx86_64\n" }), "linux/amd64");
    assert.equal(commonPlatform({ a: "aarch64\n" }), "linux/arm64");
    assert.equal(commonPlatform({ a: "s390x\n" }), "linux/s390x");
  });

  it("is refused if two hosts differ", () => {
    assert.throws(() => commonPlatform({ a: "x86_64", b: "x86_64", c: "aarch64" }), {
      name: "PreconditionError",
      message: "host a is x86-64, but host c is arm64\nuse hosts of one architecture",
    });
  });
});

describe("images for another platform", () => {
  for (const [reference, name] of [
    ["zookeeper:3.8", "zookeeper:3.8"],
    ["maven", "maven:latest"],
    ["Registry.example:5000/my/mesos:1.8.1-RC", "registry.example-5000/my/mesos:1.8.1-RC"],
    ["my/mesos@sha256:0a1b", "my/mesos:sha256-0a1b"],
  ] as const) {
    it(`keeps the copy of ${reference} under a valid name`, () => {
      assert.equal(copyName(reference, "linux/arm64/v8"), `mesos-matrix/arm64/${name}`);
    });
  }

  it("tells a missing variant from a missing image, in both image stores", () => {
    for (const message of [
      "no matching manifest for linux/arm64/v8 in the manifest list entries",
      "no match for platform in manifest: not found",
      "image with reference a:1 was found but does not match the specified platform: wanted linux/arm64",
    ])
      assert.equal(refusalOf(message), "platform");
  });
});
