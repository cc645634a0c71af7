import assert from "node:assert/strict";
import { createRequire } from "node:module";
import * as path from "node:path";
import { findImage } from "../../core/images/engine-images";
import { docker } from "../../core/engine/docker";
import { root, Scratch, uniqueName } from "../helpers/harness";
import { pack } from "../helpers/image-archive";

type Action = (folder: string, key: string, part: unknown) => Promise<string>;
const toolchain = createRequire(path.join(root, "packages", "toolchain", "cache.js"));
const { restorePart, savePart } = toolchain("./action/cache-archives") as Record<
  "restorePart" | "savePart",
  Action
>;
const { imagesPart } = toolchain("./action/cache-parts") as {
  imagesPart: (isOfJob: (image: string) => boolean) => unknown;
};

describe("the images in a CI job's cache", () => {
  it("come back with their ids, unless they could be stale, are the user's, or would replace one", async () => {
    using content = new Scratch();
    using cache = new Scratch();
    const name = uniqueName("cached");
    const ours = `mesos-matrix/skopeo:${name}-0123456789ab`;
    const moving = `mesos-matrix/skopeo:${name}-latest`;
    const users = `mesos-matrix/build:${name}-0123456789ab`;
    const all = [ours, moving, users];
    const ids = (): Promise<(string | undefined)[]> =>
      Promise.all(all.map(async (image) => (await findImage(image))?.id));
    const remove = async (): Promise<void> => {
      for (const image of all) if ((await findImage(image)) !== undefined) await docker(["rmi", image]);
    };
    content.file("name", name);
    const layer = await pack(content.path, cache.at("layer"), ["name"]);
    const part = imagesPart((image) => image.includes(name));
    try {
      await docker(["import", layer, ours]);
      for (const image of [moving, users]) await docker(["tag", ours, image]);
      const [id] = await ids();
      assert.equal(await savePart(cache.path, "key", part), "saved");
      assert.equal(await restorePart(cache.path, "key", part), "already there");
      await remove();
      assert.equal(await restorePart(cache.path, "key", part), "restored");
      assert.deepEqual(await ids(), [id, undefined, undefined]);
    } finally {
      await remove();
    }
  });
});
