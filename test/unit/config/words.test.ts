import assert from "node:assert/strict";
import fc from "fast-check";
import { repositoryRule, tagRule } from "../../../core/validation/docker-names";
import { durationRule, parseDuration } from "../../../core/validation/duration";
import { formatPath, type Rule, show } from "../../../core/validation/fault";
import { nameRule, nearestName } from "../../../core/validation/name";
import { editDistance, nearest } from "../../../core/base/nearest";
import { attributeValueRule } from "../../../core/config/fields/attributes";
import { resourcesRule } from "../../../core/config/fields/resources";
import { printable } from "../../../core/base/text";

function assertPasses<T>(rule: Rule<T>, values: readonly T[]): void {
  for (const value of values) assert.equal(rule(value), undefined, JSON.stringify(value));
}

function assertFails<T>(rule: Rule<T>, values: readonly T[]): void {
  for (const value of values) assert.notEqual(rule(value), undefined, JSON.stringify(value));
}

function assertRemedies<T>(rule: Rule<T>, remedies: readonly (readonly [value: T, remedy: RegExp])[]): void {
  for (const [value, remedy] of remedies)
    assert.match(rule(value)?.remedy ?? "accepted", remedy, JSON.stringify(value));
}

describe("duration parsing", () => {
  it("parses hours, minutes and seconds", () => {
    const seconds = ["30s", "2m", "1m30s", "1h", "1h1m1s", "90m", "24h"].map(parseDuration);
    assert.deepEqual(seconds, [30, 120, 90, 3600, 3661, 5400, 86400]);
  });

  it("converts any combination of hours, minutes and seconds to seconds", async () => {
    const part = fc.integer({ min: 0, max: 999 });
    await fc.assert(
      fc.property(part, part, part, (h, m, s) => {
        assert.equal(parseDuration(`${h}h${m}m${s}s`), h * 3600 + m * 60 + s);
      }),
    );
  });

  it("rejects a duration that is malformed, zero or too long", () => {
    assertFails(durationRule, [
      "30",
      "2 minutes",
      "1.5h",
      "30s1m",
      "",
      "-5s",
      "1d",
      "0s",
      "25h",
      "99999999999999999999h",
    ]);
  });
});

describe("cluster name validation", () => {
  it("accepts names that are valid for Docker and DNS", () => {
    assertPasses(nameRule, ["a", "0", "a-b", "mesos-1-8-0", "a".repeat(40)]);
  });

  it("suggests the closest valid name for an invalid one", () => {
    assertRemedies(nameRule, [
      ["My Cluster", /^write my-cluster$/],
      ["-a-", /^write a$/],
      ["Zoë_1.8", /^write zoe-1-8$/],
      ["", /^write cluster$/],
      ["日本", /^write cluster$/],
      ["a".repeat(41), /^write a{40}$/],
    ]);
  });

  it("derives a valid name from any text", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "binary" }), (text) => {
        const name = nearestName(text);
        assert.equal(nameRule(name), undefined);
        assert.equal(nearestName(name), name);
      }),
    );
  });
});

describe("the search for spelling suggestions", () => {
  it("counts insertions, deletions, substitutions and swaps as one edit each", () => {
    assert.equal(editDistance("agents", "agnets"), 1);
    assert.equal(editDistance("kitten", "sitting"), 3);
    assert.equal(editDistance("", "abc"), 3);
  });

  it("suggests only close matches, ignoring case and hyphens", () => {
    assert.equal(nearest("READY-TIMEOUT", ["timings", "readyTimeout"]), "readyTimeout");
    assert.equal(nearest("marathon", ["masters", "agents"]), undefined);
    assert.equal(nearest(`${"x".repeat(70)}y`, ["x".repeat(70)]), undefined, "too long to be a typo");
    assert.equal(nearest("mesos", []), undefined);
  });
});

describe("agent resource validation", () => {
  it("accepts the syntax that Mesos accepts", () => {
    assertPasses(resourcesRule, [
      "cpus:1",
      "cpus:0.5;mem:512;disk:1024;ports:[31000-31099]",
      "cpus(prod):1; mem(*):64 ;",
      "ports:[1-2,5-9]",
      "bugs:{a,b};zones:[1-3]",
    ]);
  });

  it("rejects malformed resources, and names that an agent would take for custom resources", () => {
    assertFails(resourcesRule, [
      ...["", "cpus=1", "cpus:1,mem:512", "cpu:1", "memory:512", "mem:512MB", "mem:2g", "disk:1TiB"],
      ...["ports:31000", "ports:[31099-31000]", "cpus:-1", "cpus:", "1cpus:1", "bugs:{a"],
    ]);
  });
});

describe("agent attribute validation", () => {
  it("accepts text, a number, ranges or a set", () => {
    assertPasses(attributeValueRule, ["a", "rack-1.example", "2.5", "[1-10]", "{a,b}", "x:y"]);
  });

  it("rejects characters that Mesos drops or treats as separators", () => {
    assertFails(attributeValueRule, ["", "a b", "a;b:c", "[1-"]);
  });
});

describe("custom image name validation", () => {
  it("accepts repositories in any registry, and tags with {version}", () => {
    assertPasses(repositoryRule, [
      "mesos",
      "my/mesos",
      "registry.example.com/a/b_c/d__e--f.g",
      "localhost:5000/mesos",
      "localhost/mesos",
      "Registry.Example.com:443/mesos",
    ]);
    assertPasses(tagRule, ["{version}", "latest", "v{version}-ubuntu_14.04", "1.0"]);
  });

  it("rejects a repository or tag that Docker would reject", () => {
    assertFails(repositoryRule, [
      "My/Mesos",
      "https://r.example.com/mesos",
      "my/mesos:1.0",
      "my//mesos",
      "a".repeat(300),
      "",
      "--privileged",
    ]);
    assertFails(tagRule, ["{Version}", "-x", "a b", "", "x".repeat(129)]);
  });
});

describe("formatting of untrusted text in error messages", () => {
  it("escapes control characters, bidirectional overrides and line breaks", () => {
    assert.equal(
      printable("a\u001b[31m\n\u202e\u2028\u200b\ud800z"),
      "a\\x1b[31m\\x0a\\u{202e}\\u{2028}\\u{200b}\\u{d800}z",
    );
    assert.equal(printable("plain Zoë 日本"), "plain Zoë 日本");
  });

  it("truncates long text", () => {
    assert.equal(show("x".repeat(1000)).length, 65);
    assert.equal(formatPath(["a", "x".repeat(1000) + "!"]).length, 65);
  });

  it("quotes ambiguous keys in a config path", () => {
    assert.equal(formatPath(["agents", 0, "env", "A B", "c.d"]), 'agents[0].env["A B"]["c.d"]');
  });
});
