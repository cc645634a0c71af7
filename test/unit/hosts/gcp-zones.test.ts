import assert from "node:assert/strict";
import { exhaustedZone, refusalOfUpdate } from "../../../core/gcp/refusals";
import { placeMachines } from "../../../automation/clusters/machines/zones";
import { gcpTarget } from "../gcp-fixtures";

const target = gcpTarget({ count: 3 });
const [b = "", c = "", d = ""] = target.zones;
const stockOut = `h1: The zone 'projects/p/zones/${b}' does not have enough resources available to fulfill the request.`;

describe("a zone without machines", () => {
  it("is followed by the next, and the existing machines stay as they are", () => {
    assert.deepEqual(placeMachines(target, { h1: { zone: d, ttl: 900 } }, [d], 600), {
      h1: { zone: d, ttl: 900 },
      h2: { zone: c, ttl: 600 },
      h3: { zone: b, ttl: 600 },
    });
    assert.equal(placeMachines(target, {}, target.zones, 600), undefined);
  });

  it("is recognised in both of Google's wordings", () => {
    const detailed = `A e2-standard-2 VM instance is currently unavailable in the ${c} zone. Consider the ${d} zone(s)`;
    assert.deepEqual([stockOut, detailed, "Error 503: Internal error"].map(exhaustedZone), [b, c, undefined]);
  });

  it("makes the update of a lasting cluster name the key zones", () => {
    assert.match(
      refusalOfUpdate(target, [stockOut]) ?? "",
      /no e2-standard-2 machines left in europe-west1-b\.\n.*zones:/,
    );
  });
});
