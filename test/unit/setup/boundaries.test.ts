import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";

type Visitors = Record<string, (node: object) => void>;
const load = createRequire(path.join(packageRoot, "packages/toolchain/lint/"));
const { rules } = load("./boundaries") as {
  rules: Record<string, { create: (context: object) => Visitors }>;
};
const { folders, open } = load("./folders") as { folders: Record<string, string>; open: string };

/** Runs a lint rule on one import. Returns the rule's message, or an empty string. */
function complaint(rule: string, file: string, value: string, importKind = "value"): string {
  let said = "";
  const report = ({ message }: { message: string }): string => (said = message);
  const [visit] = Object.values(rules[rule]!.create({ filename: path.join(packageRoot, file), report }));
  visit?.({ source: { value }, importKind });
  return said;
}

describe("the linter's rules on folders", () => {
  it("allow an entry file of a lower folder, and any file of the same one", () => {
    assert.equal(complaint("imports", "core/update/draft.ts", "../plan/cluster"), "");
    assert.equal(complaint("imports", "core/plan/cluster.ts", "./containers/flags"), "");
  });

  it("refuse an inner file, a higher folder, and a folder that is not listed", () => {
    assert.match(
      complaint("imports", "core/update/draft.ts", "../plan/containers/flags"),
      /not an entry file/,
    );
    assert.match(complaint("imports", "core/plan/cluster.ts", "../update/draft"), /point downwards/);
    assert.match(complaint("imports", "core/new/one.ts", "../base/text"), /Add this folder/);
  });

  it("let a pure file import only types from an impure one, in whichever folder", () => {
    const pure = "automation/clusters/removal/plan-removal.ts";
    assert.match(complaint("pure", pure, "../../../core/engine/docker"), /is pure/);
    assert.match(complaint("pure", "core/plan/cluster.ts", "../base/wait"), /is pure/);
    assert.match(complaint("pure", "core/plan/cluster.ts", "@pulumi/pulumi"), /is pure/);
    assert.equal(complaint("pure", pure, "../../../core/engine/docker", "type"), "");
    assert.equal(complaint("pure", "core/change/change.ts", "../engine/docker"), "");
  });

  it("list only entry files that exist", () => {
    const entries = Object.entries(folders).flatMap(([folder, names]) =>
      names === open ? [] : (names.match(/\S+/g) ?? []).map((name) => `${folder}/${name}.ts`),
    );
    assert.deepEqual(
      entries.filter((file) => !existsSync(path.join(packageRoot, file))),
      [],
    );
  });
});
