import assert from "node:assert/strict";
import { gunzipSync } from "node:zlib";
import { deliver } from "../../../core/images/deliver";
import { findPinned } from "../../../core/images/on-hosts";
import { isFailed, lookUp } from "../../../core/images/registry/look-up";
import { quietOptions } from "../../helpers/harness";
import { useFakeMachine } from "../fake/machine";
import { json } from "../fake/docker";
import { imageOf, ImageStores } from "../fake/images";
import { imagesOf } from "./resolved";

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
  const machine = useFakeMachine();
  const image = { id: classic.Id, reference: "my/mesos:1" };
  const host = { key: "h1", engine: "ssh://h1" };
  const loaded = { stdout: "Loaded image ID: sha256:d0\n" };

  beforeEach(() => {
    machine.on(/^docker save sha256:c0/, { stdout: "tar;" });
    machine.on(/docker tag /, {});
  });

  it("falls back to the engine's platform if the store reports no image details", async () => {
    const bare = (Id: string): object => ({ Id, Os: "", Architecture: "", RootFS: {}, Config: {} });
    machine.on(/image inspect sha256:a0/, json([bare("sha256:a0")]));
    machine.on(/image inspect sha256:b0/, json([bare("sha256:b0")]));
    machine.dockerVersion = { Arch: "arm64" };
    const first = await findPinned({ ...image, id: "sha256:a0" }, "ssh://arm");
    const second = await findPinned({ ...image, id: "sha256:b0" }, "ssh://arm");
    assert.equal(first?.platform, "linux/arm64");
    assert.notEqual(first.content, second?.content);
  });

  it("uses a locally built image even though its digest is not in any registry", async () => {
    machine.fail(/pull my\/mesos:1/, "pull access denied for my/mesos, repository does not exist");
    machine.on(/image inspect my\/mesos:1/, json([containerd]));
    const found = await lookUp(["my/mesos:1"], { ...quietOptions, refresh: true });
    assert.ok(!isFailed(found), JSON.stringify(found));
    assert.deepEqual([found.id, found.source], ["sha256:d0", "engine"]);
  });

  it("returns an image's new id after copying it from the classic store to a containerd store", async () => {
    machine.on(/^docker image inspect/, json([classic]));
    machine.on(/^h1: docker load/, loaded);
    // The host has a different image with the same name.
    machine.on(/^h1: docker image inspect my\/mesos:1/, json([other]));
    machine.on(/^h1: docker image inspect (?:sha256:d0|mesos-matrix\/sent:c0)/, () =>
      json(machine.changes.length > 0 ? [containerd] : []),
    );
    assert.deepEqual(await deliver(image, host, quietOptions), { how: "sent", id: "sha256:d0" });
    assert.deepEqual(await deliver(image, host, quietOptions), { how: "present", id: "sha256:d0" });
    assert.equal(machine.changes.at(-1), "h1: docker tag sha256:d0 mesos-matrix/sent:c0");
  });

  it("removes an image that the host has loaded but could not unpack", async () => {
    machine.on(/^docker image inspect/, json([classic]));
    machine.on(/^h1: docker load/, {
      stdout: `${loaded.stdout}Error unpacking image sha256:d0: no space left\n`,
    });
    await assert.rejects(deliver(image, host, quietOptions), /no space left/);
    assert.equal(machine.changes.at(-1), "h1: docker image rm sha256:d0");
  });

  describe("if another load creates the same image at the same moment", () => {
    const conflict = { code: 1, stderr: 'AlreadyExists: image "docker.io/my/mesos:1": already exists' };
    let received: string[];

    function conflicts(count: number): void {
      received = [];
      machine.on(/docker load/, ({ input }) => (received.push(input) > count ? loaded : conflict));
      machine.on(/image inspect/, () => json(received.length > 0 ? [containerd] : []));
    }

    function loadArchive(): Promise<unknown> {
      machine.on(/image inspect zookeeper/, json([classic]));
      machine.file("mesos.tar", "tar;");
      return imagesOf("mesos: { version: 1.8.1, image: { archive: mesos.tar } }");
    }

    it("loads the whole archive again", async () => {
      conflicts(1);
      await loadArchive();
      assert.deepEqual(received, ["tar;", "tar;"]);
    });

    it("sends the whole image to a host again", async () => {
      conflicts(1);
      machine.on(/^docker image inspect/, json([classic]));
      const delivered = await deliver(image, { key: "a", engine: "unix:///racing" }, quietOptions);
      const archives = received.map((one) => gunzipSync(Buffer.from(one, "latin1")).toString());
      assert.deepEqual([delivered, archives], [{ how: "sent", id: containerd.Id }, ["tar;", "tar;"]]);
    });

    it("gives up after the second conflict", async () => {
      conflicts(2);
      await assert.rejects(loadArchive(), /already exists/);
      assert.deepEqual(received, ["tar;", "tar;"]);
    });
  });
});

describe("an image that is sent to a host", () => {
  const machine = useFakeMachine();
  const own = "mesos-matrix/task:e152f82f206c";

  async function send(reference: string, here: ReturnType<typeof imageOf>[]): Promise<unknown> {
    const stores = new ImageStores(machine);
    stores.images.local = here;
    await deliver({ id: "sha256:a", reference }, { key: "h1", engine: "tcp://h1.invalid" }, quietOptions);
    return stores.find("h1", "sha256:a")?.RepoTags;
  }

  for (const [what, reference, here, tag] of [
    ["keeps a name of ours", own, [imageOf("a", [own])], own],
    ["does not take the user's name there", "web:1", [imageOf("a", ["web:1"])], "mesos-matrix/sent:a"],
    [
      "does not take a name of ours that has moved",
      own,
      [imageOf("a"), imageOf("b", [own])],
      "mesos-matrix/sent:a",
    ],
  ] as const)
    it(what, async () => assert.deepEqual(await send(reference, [...here]), [tag]));

  it("must be for the host's processor", () =>
    assert.rejects(
      send("web:1", [imageOf("a", [], { Architecture: "arm64" })]),
      /h1 runs linux\/amd64 containers/,
    ));
});
