import assert from "node:assert/strict";
import { zookeeperRemedy } from "../../../core/images/sources/zookeeper";

describe("the remedy for an unavailable ZooKeeper image", () => {
  it("recommends a release line rather than a release with an outdated Java", () => {
    assert.match(zookeeperRemedy, /\{version: "\d+\.\d+"\}/);
  });
});
