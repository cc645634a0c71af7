import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { load } from "../../helpers/load";

const { binaries } = load("packages/toolchain/pulumi-builds/binaries.js") as {
  binaries: Record<"pulumi" | "language" | "docker" | "command", { module: string }>;
};

describe("the Go build during setup", () => {
  it("uses one version of each Go module, so that Go compiles it only once", () => {
    const versions = new Map<string, Set<string>>();
    for (const { module } of [binaries.pulumi, binaries.language, binaries.docker, binaries.command]) {
      const text = readFileSync(path.join(module, "go.mod"), "utf8");
      for (const [, name = "", version = ""] of text.matchAll(/^\t(\S+) (v\S+)/gm))
        versions.set(name, (versions.get(name) ?? new Set<string>()).add(version));
    }
    const differing = [...versions].filter(([, all]) => all.size > 1).map(([name]) => name);
    // The Pulumi SDK is the only exception, because the language host is built against an older SDK version.
    assert.deepEqual(differing, ["github.com/pulumi/pulumi/sdk/v3"]);
  });
});
