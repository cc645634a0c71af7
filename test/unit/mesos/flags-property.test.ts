import assert from "node:assert/strict";
import fc from "fast-check";
import flagFile from "../../../core/mesos/data/flags.json";
import { flagsAt, flagStatus } from "../../../core/mesos/flags/flag-history";
import {
  acceptsFlag,
  canonicalFlag,
  flagNames,
  flagType,
  type MesosRole,
} from "../../../core/mesos/flags/flags";

interface RawRow {
  readonly ranges: readonly (readonly [string, string])[];
  readonly aliasRanges?: readonly (readonly [string, string])[];
  readonly aliasOf?: string;
  readonly type: string | readonly (readonly [string, string])[];
}

const tags = Object.keys(flagFile.versions);
const raw = flagFile.flags as unknown as Readonly<Record<MesosRole, Readonly<Record<string, RawRow>>>>;

const roles = fc.constantFrom<MesosRole>("master", "agent");
const versions = fc.constantFrom(...tags);
const names = fc.oneof(
  fc.constantFrom(...new Set([...Object.keys(raw.master), ...Object.keys(raw.agent)])),
  fc.constantFrom("isolator", "constructor", "__proto__", "toString", ""),
);

/**
 * Checks whether `tag` is in one of the ranges. This helper compares positions in flags.json directly, so that it
 * does not depend on the code under test.
 */
const within = (tag: string, ranges: RawRow["ranges"] = []): boolean =>
  ranges.some(
    ([first, last]) => tags.indexOf(first) <= tags.indexOf(tag) && tags.indexOf(tag) <= tags.indexOf(last),
  );
const rowOf = (role: MesosRole, name: string): RawRow | undefined =>
  Object.hasOwn(raw[role], name) ? raw[role][name] : undefined;

describe("Mesos flag lookup", () => {
  it("covers 204 versions, including 131 release candidates", () => {
    assert.equal(tags.length, 204);
    assert.equal(tags.filter((tag) => tag.includes("-rc")).length, 131);
  });

  it("agrees with flags.json for randomly chosen versions, roles and flag names", async () => {
    await fc.assert(
      fc.property(versions, roles, names, (tag, role, name) => {
        const row = rowOf(role, name);
        const real = within(tag, row?.ranges);
        const alias = within(tag, row?.aliasRanges);
        assert.equal(acceptsFlag(role, tag, name), real || alias, "accepted");
        assert.equal(flagNames(role, tag).includes(name), real || alias, "listed");
        assert.equal(canonicalFlag(role, tag, name), alias ? row?.aliasOf : name, "canonical");
        assert.equal(flagType(role, tag, name) === undefined, !(real || alias), "typed");
        const status = flagStatus(role, tag, name);
        if (row === undefined) assert.deepEqual(status, { kind: "unknown" });
        else if (alias) assert.deepEqual(status, { kind: "renamed", to: row.aliasOf, isOld: true });
        else assert.equal(status.kind === "known", real);
      }),
      { numRuns: 5000 },
    );
  });

  it("suggests only replacement flags and Mesos versions that exist in flags.json", async () => {
    await fc.assert(
      fc.property(versions, roles, names, (tag, role, name) => {
        const status = flagStatus(role, tag, name);
        if (status.kind === "renamed") {
          assert.ok(within(tag, rowOf(role, status.to)?.ranges), `${role} ${tag} has ${status.to}`);
        }
        if (status.kind !== "absent") return;
        const row = rowOf(role, name);
        const at = tags.indexOf(tag);
        const indexesWithFlag = tags.flatMap((one, i) => (within(one, row?.ranges) ? [i] : []));
        assert.equal(status.before, tags[indexesWithFlag.findLast((i) => i < at) ?? -1]);
        assert.equal(status.after, tags[indexesWithFlag.find((i) => i > at) ?? -1]);
      }),
      { numRuns: 3000 },
    );
  });

  it("merges cluster-wide and role flags without duplicates or aliases", async () => {
    const level = fc.dictionary(
      names.filter((name) => name !== "__proto__"),
      fc.constantFrom("a", "b"),
    );
    await fc.assert(
      fc.property(versions, roles, level, level, (tag, role, common, own) => {
        const given = flagsAt(role, tag, common, own);
        const wanted = [...new Set([...Object.keys(common), ...Object.keys(own)])]
          .filter(
            (name) => within(tag, rowOf(role, name)?.ranges) && !within(tag, rowOf(role, name)?.aliasRanges),
          )
          .sort();
        assert.deepEqual(Object.keys(given), wanted);
        for (const [name, value] of Object.entries(given)) assert.equal(value, own[name] ?? common[name]);
        assert.ok(
          wanted.every(
            (name) =>
              !wanted.includes(rowOf(role, name)?.aliasOf ?? "") ||
              !within(tag, rowOf(role, name)?.aliasRanges),
          ),
        );
      }),
      { numRuns: 1000 },
    );
  });
});

describe("Mesos flag history", () => {
  it("tracks renames in both directions, including backports", () => {
    const to = (role: MesosRole, tag: string, name: string): unknown => {
      const status = flagStatus(role, tag, name);
      return status.kind === "renamed" ? [status.to, status.isOld] : status.kind;
    };
    assert.deepEqual(to("master", "1.11.0", "slave_ping_timeout"), ["agent_ping_timeout", true]);
    assert.deepEqual(to("master", "0.28.3", "agent_ping_timeout"), ["slave_ping_timeout", false]);
    assert.deepEqual(to("agent", "1.11.0", "docker_sandbox_directory"), ["sandbox_directory", true]);
    assert.deepEqual(to("agent", "0.23.1", "sandbox_directory"), ["docker_sandbox_directory", false]);
    assert.deepEqual(to("agent", "1.11.0", "executor_secret_key"), ["jwt_secret_key", true]);
    assert.deepEqual(to("agent", "1.0.0-rc3", "authenticate_http"), ["authenticate_http_readwrite", true]);
    assert.equal(to("agent", "1.0.0-rc2", "authenticate_http"), "known");
    // role_sorter was backported to 1.4.2 after 1.5.0 had been released, so 1.5.0 lacks it.
    assert.deepEqual(to("master", "1.4.3", "user_sorter"), ["role_sorter", true]);
    assert.deepEqual(to("master", "1.5.0", "role_sorter"), ["user_sorter", false]);
  });

  it("finds the nearest versions that support a flag if the given version does not", () => {
    assert.deepEqual(flagStatus("agent", "1.4.3", "zk_session_timeout"), {
      kind: "absent",
      before: undefined,
      after: "1.5.0-rc1",
    });
    assert.deepEqual(flagStatus("master", "0.25.0", "max_completed_frameworks"), {
      kind: "absent",
      before: "0.24.2",
      after: "0.25.1-rc1",
    });
    assert.deepEqual(flagStatus("agent", "1.11.0", "checkpoint"), {
      kind: "absent",
      before: "0.21.2",
      after: undefined,
    });
  });
});
