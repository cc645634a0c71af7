import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { adoptsUnprefixed, hasOwnProvider } from "../../../legacy/data/declarations";
import type { OwnResource } from "../../../core/pulumi/program-state";
import { packageRoot } from "../../../core/system/paths";

const file = path.join(packageRoot, "test/fixtures/stored/51ae3a4/pulumi-up-state.json");
const released = (JSON.parse(readFileSync(file, "utf8")) as { deployment: { resources: OwnResource[] } })
  .deployment.resources;
/** Returns the state after an update that renamed every child resource except those named in `left`. */
const renamed = (...left: string[]): OwnResource[] =>
  released.map((one) =>
    !one.urn.includes("$") || left.some((name) => one.urn.endsWith(`::${name}`))
      ? one
      : { ...one, urn: one.urn.replace(/::([^:]+)$/, "::made/$1") },
  );

describe("adoption of resources created by an earlier release", () => {
  it("allows resources to be adopted only by the cluster that created them", () => {
    assert.deepEqual(
      ["made", "other"].map((name) => adoptsUnprefixed(released, name)),
      [true, false],
    );
  });

  it("still adopts the resources after an update failed partway through renaming them", () => {
    assert.deepEqual(
      ["made", "other"].map((name) => adoptsUnprefixed(renamed("ready"), name)),
      [true, false],
    );
  });

  it("detects a cluster's own Docker provider both before and after its resources are renamed", () => {
    for (const state of [released, renamed()])
      assert.deepEqual(
        ["made", "other"].map((name) => hasOwnProvider(state, name)),
        [true, false],
      );
    assert.equal(hasOwnProvider([], "made"), false);
  });
});
