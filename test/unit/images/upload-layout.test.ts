import assert from "node:assert/strict";
import fc from "fast-check";
import { missingBlobs } from "../../../core/images/upload/layout";

describe("the upload of an image", () => {
  it("sends its config, and exactly the layers that the host does not have on the same lower layers", async () => {
    const chain = fc.array(fc.constantFrom("a", "b", "c"), { maxLength: 4 });
    const property = fc.property(chain, fc.array(chain, { maxLength: 3 }), (own, present) => {
      const layers = own.map((diffId) => ({ diffId, blob: `blob-${diffId}` }));
      const blobs = Object.fromEntries(
        ["config", ...layers.map(({ blob }) => blob)].map((one) => [one, one]),
      );
      const needed = layers.filter(
        (_, i) => !present.some((other) => other.join("").startsWith(own.slice(0, i + 1).join(""))),
      );
      assert.deepEqual(
        new Set(missingBlobs({ layers, blobs, texts: {} }, present)),
        new Set(["config", ...needed.map(({ blob }) => blob)]),
      );
    });
    await fc.assert(property, { numRuns: 1000 });
  });
});
