import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";

describe("zod in the CLI", () => {
  it("loads no translation, and still has its English messages", () => {
    const script = `require(process.argv[1]);
      console.log(require("zod").string().safeParse(1).error.issues[0].message);
      console.log(Object.keys(require.cache).flatMap((file) => /locales\\/(.*)\\.cjs/.exec(file)?.[1] ?? []).sort().join());`;
    const module = require.resolve("../../../automation/system/english-only");
    assert.equal(
      execFileSync(process.execPath, ["-e", script, module], { cwd: __dirname, encoding: "utf8" }),
      "Invalid input: expected string, received number\nen,index\n",
    );
  });
});
