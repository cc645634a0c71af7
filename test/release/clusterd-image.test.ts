import assert from "node:assert/strict";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { clusterdImage } from "../../core/images/sources/clusterd";
import { localBase } from "../../core/images/debian-base";
import type { ClusterdSource } from "../../core/model/spec/spec";
import { docker } from "../../core/engine/docker";
import { cli, clusterText, quietOptions, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { addressOf } from "../helpers/mesos";
import { clusterdPackage, PackageRepository } from "../helpers/package-repository";
import { runTasks } from "../helpers/small-frameworks";

const release = "1.11.0-0.9.0";

describe("the Clusterd package image", function () {
  this.timeout(900_000);
  const name = uniqueName("clusterd");
  const scratch = new Scratch();
  let repository: PackageRepository;
  let deb: string;

  before(async () => {
    repository = await PackageRepository.start();
    const { id } = await apacheImage("1.11.0", quietOptions);
    deb = await clusterdPackage(id, release, scratch.path);
    await repository.key("publisher");
  });
  after(async () => {
    const { code, stderr } = await cli(["down", name]);
    const images = await docker(["image", "ls", "--quiet", "mesos-matrix/clusterd"]);
    for (const id of images.split("\n").filter(Boolean)) await docker(["rmi", "--force", id]);
    await repository[Symbol.asyncDispose]();
    scratch[Symbol.dispose]();
    assert.equal(code, 0, stderr);
  });

  it("runs a cluster when built with a signing key stored next to the config file", async () => {
    const packages = await repository.publish("noble", {
      deb,
      release,
      processor: "amd64",
      signedBy: "publisher",
    });
    scratch.file("publisher.asc", repository.keyText("publisher"));
    const image = { clusterd: { key: "publisher.asc", packages, base: localBase } };
    const cluster = { mesos: { version: release, image }, timings: "fast" };
    const file = clusterText(cluster, name);
    await succeeds(cli(["up", scratch.file("cluster.yaml", file)], { seconds: 800 }));
    const updates = await runTasks(
      await addressOf(`${name}-master-1`, 5050),
      { task: "test -x /usr/bin/mesos-agent && docker --version" },
      { group: false },
    );
    assert.equal(updates.at(-1)?.state, "TASK_FINISHED", JSON.stringify(updates));
  });

  /** Builds the image, expects the build to fail, and returns the error message. */
  const refusal = async (source: Omit<ClusterdSource, "kind">, version = release): Promise<string> =>
    clusterdImage({ kind: "clusterd", base: localBase, ...source }, version, quietOptions).then(
      ({ reference }) => `built ${reference}`,
      (error: unknown) => (error instanceof Error ? error.message : String(error)),
    );

  it("fails to build if the packages are not signed with the given key", async () => {
    await repository.key("expired", { expired: true });
    await repository.key("other");
    const of = (suite: string, signedBy: string): Promise<string> =>
      repository.publish(suite, { deb, release, processor: "amd64", signedBy });
    assert.match(
      await refusal({ key: `${repository.address}/expired.asc`, packages: await of("jammy", "expired") }),
      /^image: clusterd: 1\.11\.0-0\.9\.0 cannot be built: the signing key has expired: download the renewed key .*key:.*$/,
    );
    assert.match(
      await refusal({ key: `${repository.address}/other.asc`, packages: await of("noble", "publisher") }),
      /^image: clusterd: .* not signed with the given key: .*$/,
    );
    assert.match(
      await refusal({ key: `${repository.address}/none.asc`, packages: await of("noble", "publisher") }),
      /^image: clusterd: .* the signing key cannot be downloaded from http:.*none\.asc: .*$/,
    );
    assert.match(
      await refusal({ key: "nowhere.asc" }),
      /there is no key .*nowhere\.asc\nthe publisher's is at https:/,
    );
  });

  it("fails to build if no package matches the architecture or release", async () => {
    const key = `${repository.address}/publisher.asc`;
    const arm = await repository.publish("arm", { deb, release, processor: "arm64", signedBy: "publisher" });
    assert.match(
      await refusal({ key, packages: arm }),
      /^image: clusterd: .* there is no package aventer-mesos for amd64 at http:.* arm main.*packages:.*$/,
    );
    const packages = await repository.publish("noble", {
      deb,
      release,
      processor: "amd64",
      signedBy: "publisher",
    });
    assert.match(
      await refusal({ key, packages }, "1.11.0-0.8.0"),
      /^image: clusterd: .* there is no 1\.11\.0-0\.8\.0 for amd64 at .*, only 1\.11\.0-0\.9\.0\.debian12: .*$/,
    );
    assert.match(
      await refusal({ key, packages }, "1.11.0"),
      /image: clusterd has no Mesos 1\.11\.0\nit has 1\.11\.0-0\.2\.0, /,
    );
  });
});
