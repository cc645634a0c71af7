import assert from "node:assert/strict";
import { load } from "../../helpers/load";
import { useScratch } from "../../helpers/scratch";

const { selectModules } = load("packages/toolchain/mutation/selection.js") as {
  selectModules: (places: string[], cwd: string) => Map<string, string[]>;
};
const { readRequest } = load("packages/toolchain/test-runner/request.js") as {
  readRequest: (args: string[]) => object;
};
const { suiteList } = load("packages/toolchain/test-runner/list.js") as {
  suiteList: (request: object) => string;
};

describe("the mutation tests", () => {
  const scratch = useScratch();
  const commit = (files: Record<string, string>): void => {
    for (const [name, text] of Object.entries(files)) scratch.file(name, text);
    scratch.git("add", "--all");
    scratch.git("commit", "--message", "change");
  };
  const release = (version: string) => ({ "package.json": JSON.stringify({ version }, null, 2) });
  const selected = (...places: string[]) => Object.fromEntries(selectModules(places, scratch.path));

  beforeEach(() => {
    scratch.git("init");
    commit({
      ...release("0.1.0"),
      "core/a/entry.ts": 'import {\n  one,\n} from "./inner";\nvoid import("./lazy.js");\n',
      "core/a/inner.ts": "",
      "core/a/lazy.ts": "",
      "core/b/old.ts": "",
      "test/unit/entry.test.ts": 'import { run } from "../../core/a/entry";\n',
      "test/unit/inner.test.ts": 'import { one } from "../../core/a/inner";\n',
      "test/unit/types.test.ts": 'import type { One } from "../../core/a/inner";\n',
      "test/e2e/slow.test.ts": 'import { one } from "../../core/a/inner";\n',
    });
  });

  it("take every module that was edited or added since the last release, committed or not", () => {
    commit({ "core/b/old.ts": "// before the release" });
    commit(release("0.2.0"));
    commit({
      "core/a/inner.ts": "// edited",
      "core/a/types.d.ts": "",
      "docs/notes.txt": "",
      "bench/run.ts": "",
    });
    scratch.git("rm", "core/a/lazy.ts");
    scratch.file("components/new.ts", "");
    assert.deepEqual(Object.keys(selected()), ["core/a/inner.ts", "components/new.ts"]);
  });

  it("try a module with its own unit tests first, and then with those of the files that import it", () => {
    assert.deepEqual(selected("core/a"), {
      "core/a/entry.ts": ["test/unit/entry.test.ts"],
      "core/a/inner.ts": ["test/unit/inner.test.ts", "test/unit/entry.test.ts"],
      "core/a/lazy.ts": ["test/unit/entry.test.ts"],
    });
  });

  it("add the unit tests that are named", () => {
    assert.deepEqual(selected("core/b/old.ts", "test/unit/types.test.ts"), {
      "core/b/old.ts": ["test/unit/types.test.ts"],
    });
  });

  it("refuse a path without a module", () => {
    assert.throws(() => selected("core/c"), /core\/c does not exist/);
    assert.throws(() => selected("package.json"), /no module in package\.json/);
  });

  it("are offered by test:changed for the changed modules", () => {
    const offer = (...files: string[]): string => suiteList(readRequest(["test:changed", ...files]));
    assert.match(offer("core/base/text.ts", "README.md"), /npm run test:mutation -- core\/base\/text\.ts$/);
    assert.doesNotMatch(offer("README.md"), /test:mutation/);
  });
});
