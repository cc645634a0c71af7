import assert from "node:assert/strict";
import { chmodSync } from "node:fs";
import { deliver } from "../../../automation/clusters/images/deliver";
import { findImage } from "../../../automation/clusters/images/engine-images";
import { isFailed, lookUp } from "../../../automation/clusters/images/registry/look-up";
import { Scratch } from "../../e2e/harness";
import { useFakeDocker } from "../fake-docker";

/**
 * The `docker inspect` image fields that are identical in the classic and containerd image stores. Source:
 * moby/moby daemon/containerd and daemon/images.
 */
const same = {
  ...{ Os: "linux", Architecture: "amd64", Created: "2026-11-23T15:46:36.216Z" },
  ...{ RootFS: { Type: "layers", Layers: ["sha256:01"] }, Config: { Env: ["A=1"], Cmd: ["/run"] } },
};
const classic = { ...same, Id: "sha256:c0", RepoDigests: [], Config: { ...same.Config, Entrypoint: null } };
const containerd = { ...same, Id: "sha256:d0", RepoDigests: ["my/mesos@sha256:d0"] };
const other = { ...containerd, Id: "sha256:e0", Config: { ...same.Config, Env: ["A=2"] } };

describe("containerd image store support", () => {
  let scratch: Scratch;
  let restore: () => void;

  /**
   * Installs a fake docker client that chooses its response by matching the start of its arguments. The file
   * `loaded` is created when the client loads an image.
   */
  const client = (answers: Readonly<Record<string, string>>): void => {
    const cases = Object.entries(answers).map(([words, answer]) => `"${words}"*) ${answer} ;;`);
    const none = `*) echo '[]'; echo "Error: No such image: $*" >&2; exit 1 ;;`;
    const text = `#!/bin/sh\ncd ${scratch.path}\ncase "$*" in\n${[...cases, none].join("\n")}\nesac\n`;
    chmodSync(scratch.file("docker", text), 0o755);
  };
  const print = (image: object): string => `echo '${JSON.stringify([image])}'`;
  const options = { say: () => undefined, signal: undefined, registry: undefined };

  beforeEach(() => {
    scratch = new Scratch();
    restore = useFakeDocker(scratch.path);
  });
  afterEach(() => {
    restore();
    scratch[Symbol.dispose]();
  });

  it("falls back to the engine's platform if the store reports no image details", async () => {
    const bare = (Id: string): object => ({ Id, Os: "", Architecture: "", RootFS: {}, Config: {} });
    client({
      "image inspect my/mesos:1": print(bare("sha256:a0")),
      "image inspect my/mesos:2": print(bare("sha256:b0")),
      version: `echo '{"Os":"linux","Arch":"arm64"}'`,
    });
    const [first, second] = [await findImage("my/mesos:1"), await findImage("my/mesos:2")];
    assert.equal(first?.platform, "linux/arm64");
    assert.notEqual(first.content, second?.content);
  });

  it("uses a locally built image even though its digest is not in any registry", async () => {
    client({
      "pull my/mesos:1": "echo 'pull access denied for my/mesos, repository does not exist' >&2; exit 1",
      "image inspect my/mesos:1": print(containerd),
    });
    const found = await lookUp(["my/mesos:1"], { ...options, refresh: true });
    assert.ok(!isFailed(found), JSON.stringify(found));
    assert.deepEqual([found.id, found.source], ["sha256:d0", "engine"]);
  });

  it("returns an image's new id after copying it from the classic store to a containerd store", async () => {
    client({
      "image inspect": print(classic),
      "save my/mesos:1": "echo archive",
      "--host ssh://h1 version": `echo '{"Os":"linux","Arch":"amd64"}'`,
      "--host ssh://h1 load": "cat >loaded; echo 'Loaded image: my/mesos:1'",
      // Until the image is loaded, the host has a different image with the same name.
      "--host ssh://h1 image inspect my/mesos:1": `if [ -e loaded ]; then ${print(containerd)}; else ${print(other)}; fi`,
    });
    const image = { id: "sha256:c0", reference: "my/mesos:1" };
    const host = { key: "h1", engine: "ssh://h1" };
    assert.deepEqual(await deliver(image, host, options), { how: "sent", id: "sha256:d0" });
    assert.deepEqual(await deliver(image, host, options), { how: "present", id: "sha256:d0" });
  });
});
