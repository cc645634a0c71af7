import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { z } from "zod";
import type { clusterSchema, upgradeBuildSchema } from "../../../core/config/cluster/cluster-schema";
import type { containerSettingsSchema } from "../../../core/config/containers/container-settings";
import type { matrixFileSchema } from "../../../core/config/files/file-schema";
import type * as inferred from "../../../core/config/inferred.generated";
import type * as released from "../../../legacy/api/config-types";
import { root } from "../../helpers/harness";

type Same<A, B> = [A, B] extends [B, A] ? true : never;

// These assertions stop compiling if a printed type differs from the one that earlier releases took from zod.
true satisfies Same<
  // eslint-disable-next-line @typescript-eslint/no-deprecated -- this is the released type
  Omit<released.ClusterConfig, "containers">,
  Omit<z.input<typeof clusterSchema>, "containers">
>;
true satisfies Same<inferred.PlainCluster["containers"], z.input<typeof clusterSchema>["containers"]>;
true satisfies Same<
  inferred.PlainMatrix,
  Omit<z.input<typeof matrixFileSchema>, "apiVersion" | "kind" | "cluster">
>;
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
