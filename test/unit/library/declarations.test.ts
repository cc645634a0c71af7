import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { z } from "zod";
import type { upgradeBuildSchema } from "../../../core/config/cluster/cluster-schema";
import type { containerSettingsSchema } from "../../../core/config/containers/container-settings";
import type * as inferred from "../../../core/config/inferred.generated";
import { root } from "../../helpers/harness";

type Same<A, B> = [A, B] extends [B, A] ? true : never;

// These assertions stop compiling if a printed type differs from the one that zod infers.
true satisfies Same<inferred.ContainerSettings, z.output<typeof containerSettingsSchema>>;
true satisfies Same<inferred.UpgradeBuildInput, z.output<typeof upgradeBuildSchema>>;

describe("the public declarations", () => {
  it("reach no package but Pulumi's, because those of others may need skipLibCheck", () => {
    const entries = ["components/index", "automation/library/automation"];
    const files = new Set(entries.map((entry) => path.join(root, "dist", entry)));
    const foreign: string[] = [];
    for (const file of files) {
      const text = readFileSync(`${file}.d.ts`, "utf8").replaceAll(/\/\*[^]*?\*\//g, "");
      for (const [, name = ""] of text.matchAll(/(?:from |import[ (])"([^"]+)"/g)) {
        if (name.startsWith(".")) files.add(path.resolve(path.dirname(file), name.replace(/\.js$/, "")));
        else if (!/^(?:node:|@pulumi\/)/.test(name)) foreign.push(`${path.relative(root, file)}: ${name}`);
      }
    }
    assert.deepEqual(foreign, []);
  });
});
