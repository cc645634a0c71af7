import assert from "node:assert/strict";
import { chmodSync, readFileSync } from "node:fs";
import { deliver } from "../../../core/images/deliver";
import { findImage } from "../../../core/images/engine-images";
import { isFailed, lookUp } from "../../../core/images/registry/look-up";
import { archiveImage } from "../../../core/images/sources/user-image";
import { Scratch } from "../../helpers/harness";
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

  it("removes an image that the host has loaded but could not unpack", async () => {
    client({
      "image inspect": print(classic),
      save: "echo archive",
      "--host ssh://full version": `echo '{"Os":"linux","Arch":"amd64"}'`,
      "--host ssh://full load":
        "cat >loaded; echo 'Loaded image: my/mesos:1'; echo 'Error unpacking image my/mesos:1: no space left'",
      "--host ssh://full image rm my/mesos:1": "echo removed >loaded",
    });
    const image = { id: classic.Id, reference: "my/mesos:1" };
    await assert.rejects(deliver(image, { key: "h1", engine: "ssh://full" }, options), /no space left/);
    assert.equal(readFileSync(`${scratch.path}/loaded`, "utf8"), "removed\n");
  });

  describe("if another load creates the same image at the same moment", () => {
    const conflict = `echo 'AlreadyExists: image "docker.io/my/mesos:1": already exists' >&2; exit 1`;
    const loadsSecondTime = `cat >>received; [ -e loaded ] || { touch loaded; ${conflict}; }; echo 'Loaded image: my/mesos:1'`;
    const onceLoaded = `[ -e loaded ] || { echo '[]'; echo 'Error: No such image' >&2; exit 1; }; ${print(containerd)}`;
    const received = (): string => readFileSync(`${scratch.path}/received`, "utf8");

    it("loads the whole archive again", async () => {
      client({ load: loadsSecondTime, "image inspect": onceLoaded, "image tag": ":" });
      await archiveImage(scratch.file("mesos.tar", "tar;"), options);
      assert.equal(received(), "tar;tar;");
    });

    it("sends the whole image to a host again", async () => {
      client({
        "image inspect": print(classic),
        save: "printf 'tar;'",
        "--host unix:///racing version": `echo '{"Os":"linux","Arch":"amd64"}'`,
        "--host unix:///racing load": loadsSecondTime.replace("cat", "gunzip"),
        "--host unix:///racing image inspect": onceLoaded,
      });
      const image = { id: classic.Id, reference: "my/mesos:1" };
      const delivered = await deliver(image, { key: "a", engine: "unix:///racing" }, options);
      assert.deepEqual([delivered, received()], [{ how: "sent", id: containerd.Id }, "tar;tar;"]);
    });

    it("gives up after the second conflict", async () => {
      client({ load: `cat >>received; ${conflict}` });
      await assert.rejects(archiveImage(scratch.file("mesos.tar", "tar;"), options), /already exists/);
      assert.equal(received(), "tar;tar;");
    });
  });
});
