import assert from "node:assert/strict";
import { topicsOf, topicText } from "../../../automation/explain/explain";
import { amongKnownVersions } from "../../../core/model/spec/version-order";
import { changeBehind } from "../../../core/mesos/changes/traces";
import { acceptsFlag } from "../../../core/mesos/flags/flags";
import { launcherNeedsCgroupV1 } from "../../../core/mesos/host-needs";
import { allVersions, atLeast, compareVersions, rulesOf } from "../../../core/mesos/versions";

describe("a version that the table lacks", () => {
  for (const [tag, rules] of [
    ["1.12.0-rc1", "master"],
    ["2.0.0", "master"],
    ["1.11.1", "1.11.0"],
    ["1.10.1-rc1", "1.10.0"],
    ["1.8.0-rc4", "1.8.0-rc3"],
    ["1.11.0-0.99.0", "1.11.0-0.9.0"],
    ["1.11.0-0.10.0", "1.11.0-0.9.0"],
    ["1.11.0-0.6.1", "1.11.0-0.6.0"],
    ["1.11.0-0.1.0", "1.11.0"],
  ] as const) {
    it(`takes the rules of ${rules} if it is ${tag}`, () => assert.equal(rulesOf(tag)?.tag, rules));
  }

  it("has no rules if it is malformed, older than the table, or a distributor's package", () => {
    const tags = [
      "1.12",
      "1.12.0-rc",
      "1.12.0-rc0",
      "1.12.0-beta1",
      "01.12.0",
      "1.12.0\n",
      "0.19.0",
      "1.7.1-2.0.1",
    ];
    assert.deepEqual(tags.filter(rulesOf), []);
  });

  it("is ordered consistently with the table", () => {
    const tags = allVersions().map(({ tag }) => tag);
    for (const unlisted of ["0.28.9", "1.8.0-rc4", "1.11.0-0.10.0", "1.12.0-rc1"]) {
      const older = tags.filter((tag) => compareVersions(tag, unlisted) < 0);
      assert.deepEqual(older, tags.slice(0, tags.indexOf(rulesOf(unlisted)?.tag ?? "") + 1), unlisted);
    }
  });

  it("is ordered against other such versions", () => {
    const names = ["1.11.0+abcdef1", "1.11.1", "1.12.0-rc2", "1.12.0-rc10", "1.12.0", "2.0.0"];
    assert.deepEqual(
      amongKnownVersions(names.toReversed()).filter((name) => names.includes(name)),
      names,
    );
    assert.equal(atLeast("1.12.0-rc1", "1.12.0-rc2"), false);
  });

  it("gets nothing from Clusterd unless it is a version of Clusterd", () => {
    const tags = ["1.11.1", "1.12.0-rc1", "1.11.0-0.99.0"];
    assert.deepEqual(
      tags.map((tag) => acceptsFlag("agent", tag, "cleanup_log_files")),
      [false, false, true],
    );
    assert.deepEqual(tags.map(launcherNeedsCgroupV1), [true, false, false]);
  });

  it("has the known changes of the versions before it", () => {
    const releases = (tag: string) => ({ masters: tag, agents: [tag] });
    const change = changeBehind(
      { kind: "endpoint", role: "master", path: "/state.json" },
      releases("1.4.3"),
      releases("1.12.0-rc1"),
    );
    assert.deepEqual([change?.since, change?.effect], ["1.8.0", "removed"]);
  });

  const explained = (word: string): string => topicsOf(word).map(topicText).join("\n");

  it("is explained by the version whose rules it takes", () => {
    assert.match(explained("1.10.1-rc1"), /the rules of 1\.10\.0 apply[^]*reports +1\.10\.1 as its version/);
  });

  it("can end a range in explain", () => {
    assert.match(explained("1.12.0-rc1..1.10.0"), /after 1\.10\.0, up to 1\.12\.0-rc1[^]*volume\/csi/);
  });

  it("is not what explain makes of a version of Marathon", () => {
    assert.deepEqual(
      topicsOf("1.8.222").map(({ kind }) => kind),
      ["marathon"],
    );
  });
});
