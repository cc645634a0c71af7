import assert from "node:assert/strict";
import { targetPlatform } from "../../../core/hosts/platform";
import { copyName } from "../../../core/images/registry/for-platform";
import { useFakeMachine } from "../fake/machine";
import { onHostsSpec, specOf } from "../state/fixtures";

describe("the platform of hosts", () => {
  const machine = useFakeMachine();

  function platformOf(...unames: string[]): Promise<string | undefined> {
    machine.onHost = (host) => ({ stdout: unames[Number(host.slice(1)) - 1]! });
    return targetPlatform(specOf(onHostsSpec(unames.map((_, i) => i + 1))), undefined);
  }

  it("follows from their kernels, whatever their shells print first", async () => {
    assert.equal(await platformOf("x86_64\n", "Welcome!\nx86_64\n"), "linux/amd64");
    assert.equal(await platformOf("aarch64\n"), "linux/arm64");
    assert.equal(await platformOf("s390x\n"), "linux/s390x");
  });

  it("is refused if two hosts differ", () =>
    assert.rejects(platformOf("x86_64", "x86_64", "aarch64"), {
      name: "PreconditionError",
      message: "host h1 is x86-64, but host h3 is arm64\nuse hosts of one architecture",
    }));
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
});
