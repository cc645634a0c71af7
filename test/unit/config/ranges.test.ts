import assert from "node:assert/strict";
import fc from "fast-check";
import { allVersions } from "../../../core/mesos/versions";
import { parseRange, versionsIn } from "../../../core/mesos/ranges";
import { assertRefused, matrix, matrixFile } from "./problems";

const TEST = 'test: { command: ["true"] }';
const file = (axes: string, keys = "mesos: { image: simulator }"): string =>
  matrixFile(keys, `axes:\n  ${axes}\n${TEST}`);
const cellsOf = (axes: string, keys?: string): string[] =>
  matrix(file(axes, keys)).cells.map(({ coordinates }) => Object.values(coordinates).join(" "));

const tags = allVersions().map(({ tag }) => tag);

function within(text: string, candidates = false): string[] {
  const range = parseRange(text);
  assert.ok(!("wrong" in range), text);
  return versionsIn(range, { candidates });
}

describe("version range expansion on a matrix axis", () => {
  it("creates one cell per release, in release order", () => {
    assert.deepEqual(cellsOf('mesos: ">=1.6 <1.8"'), [
      ...["1.6.0", "1.6.1", "1.6.2", "1.7.0", "1.7.1", "1.7.2", "1.7.3"],
    ]);
  });

  it('expands "latest-patch" to the newest patch of each minor release', () => {
    assert.deepEqual(cellsOf('mesos: ">=1.4 <1.8 latest-patch"'), ["1.4.3", "1.5.3", "1.6.2", "1.7.3"]);
    assert.deepEqual(cellsOf("mesos: latest-patch").slice(0, 2), ["0.20.1", "0.21.2"]);
  });

  it('includes release candidates only if "rc: include" is set', () => {
    assert.deepEqual(cellsOf('mesos: { range: ">=1.8 <1.9", rc: include }'), [
      ...["1.8.0-rc1", "1.8.0-rc2", "1.8.0-rc3", "1.8.0", "1.8.1-rc1", "1.8.1"],
    ]);
    assert.deepEqual(cellsOf('mesos: { range: "1.3 latest-patch", rc: include }'), ["1.3.3-rc1"]);
    assert.deepEqual(cellsOf('mesos: { range: "1.3 latest-patch", rc: exclude }'), ["1.3.2"]);
  });

  it("includes Clusterd releases only if they are explicitly requested", () => {
    assert.deepEqual(cellsOf('mesos: { range: ">=1.10 latest-patch", clusterd: include }').slice(0, 6), [
      ...["1.10.0", "1.11.0", "1.11.0-0.2.0", "1.11.0-0.3.0", "1.11.0-0.4.0", "1.11.0-0.5.1"],
    ]);
    assert.deepEqual(cellsOf('mesos: ">=1.10 <=1.11.0-0.2.0"'), ["1.10.0", "1.11.0", "1.11.0-0.2.0"]);
    assert.deepEqual(cellsOf('mesos: "=1.11.0-0.5"'), ["1.11.0-0.5.0", "1.11.0-0.5.1"]);
    assert.deepEqual(cellsOf('mesos: ">=1.10"'), ["1.10.0", "1.11.0"]);
    assertRefused(matrix, file('mesos: «">=1.11.0-0.12.0"'), {
      path: "axes.mesos",
      kind: "invalid",
      message: /unknown version/,
      remedy: /nearest are 1\.11\.0-0\.9\.0, /,
    });
  });

  it('treats "1.8" as all 1.8 releases, but "1.8.0" as a single release', () => {
    assert.deepEqual(within(">=1.8.0 <1.9", true), ["1.8.0", "1.8.1-rc1", "1.8.1"]);
    assert.deepEqual(within(">1.10"), ["1.11.0"]);
    assert.deepEqual(within("> 1.10 <= 1.11.0", true), ["1.11.0-rc1", "1.11.0"]);
    assert.deepEqual(within("<=0.20"), ["0.20.0", "0.20.1"]);
    assert.deepEqual(within("=1.9"), ["1.9.0"]);
  });

  it("combines ranges and single versions without duplicates", () => {
    assert.deepEqual(cellsOf('mesos: ["1.7.1", ">=1.7.1 <1.8", { range: "1.7.3" }, "0.28.3", "1.7.2"]'), [
      ...["1.7.1", "1.7.2", "1.7.3", "0.28.3"],
    ]);
  });

  it("expands ranges only on version axes", () => {
    const keys = 'mesos: { version: "1.7.0", image: simulator }\nagents: [{ count: 1 }]';
    assert.deepEqual(cellsOf('agents.*.version: "1.6.1 - 1"'.replace("1.6.1 - 1", ">=1.6.1 <1.7"), keys), [
      ...["1.6.1", "1.6.2"],
    ]);
    assert.deepEqual(cellsOf('masters.env.MY_RANGE: [">=1.4 <1.8", "a b"]', keys), [">=1.4 <1.8", "a b"]);
  });

  it("rejects an empty range and suggests the nearest versions", () => {
    assertRefused(matrix, file('mesos: «">1.3.2 <1.4"'), {
      path: "axes.mesos",
      kind: "invalid",
      message: /">1\.3\.2 <1\.4".*candidates/,
      remedy: /1\.3\.2/,
    });
  });

  it("rejects a range with an unknown version or keyword", () => {
    const bound = {
      path: "axes.mesos[1]",
      kind: "invalid",
      message: /">=1\.13".*unknown/,
      remedy: /1\.11\.0/,
    } as const;
    assertRefused(matrix, file('mesos: ["1.7.1", «">=1.13"]'), bound);
    assertRefused(matrix, file('mesos: «">=1.4 newest"'), {
      path: "axes.mesos",
      kind: "invalid",
      message: /"newest".*bound/,
      remedy: /latest-patch/,
    });
    assertRefused(matrix, file("mesos: { range: «1.10 }"), {
      path: "axes.mesos.range",
      kind: "invalid",
      message: /a range/,
      remedy: /write range: /,
    });
    assertRefused(matrix, file('mesos: { range: ">=1.4", rc: «yes }'), {
      path: "axes.mesos.rc",
      kind: "invalid",
      message: /"yes"/,
      remedy: /write rc: include/,
    });
    assertRefused(matrix, file('mesos: { range: ">=1.4", rcs: «include }'), {
      path: "axes.mesos.rcs",
      kind: "invalid",
      message: /"rcs"/,
      remedy: /rc: include/,
    });
  });

  it("rejects a very long range string quickly", () => {
    assertRefused(matrix, file(`mesos: «"${">".repeat(300_000)}"`), {
      path: "axes.mesos",
      kind: "invalid",
      message: /bound/,
      remedy: /latest-patch/,
    });
  }).timeout(20_000);

  it("returns exactly the versions between any two tags", async () => {
    const places = fc.tuple(fc.nat(tags.length - 2), fc.nat(tags.length - 2));
    await fc.assert(
      fc.property(places, fc.boolean(), ([a, b], candidates) => {
        const [low, high] = a < b ? [a, b] : [b, a];
        const between = tags.slice(low, high + 1).filter((tag) => candidates || !tag.includes("-rc"));
        assert.deepEqual(within(`>=${tags[low] ?? ""} <=${tags[high] ?? ""}`, candidates), between);
      }),
    );
  });
});
