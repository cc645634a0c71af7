import assert from "node:assert/strict";
import { zookeeperImage } from "../../../core/images/sources/zookeeper";

describe("the remedy for an unavailable ZooKeeper image", () => {
  it("recommends a release line rather than a release with an outdated Java", async () => {
    const options = { onProgress: () => undefined, signal: undefined, registry: undefined, refresh: false };
    const image = zookeeperImage({ version: "3.0.0", image: { kind: "apache" } }, options);
    await assert.rejects(image, /\{version: "\d+\.\d+"\}/);
  });
});
