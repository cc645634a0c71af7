import assert from "node:assert/strict";
import { chmodSync, mkdirSync } from "node:fs";
import { ignoreRules } from "../../../core/images/docker-ignore";
import { unignoredFiles } from "../../../core/images/sources/build-context";
import { Scratch } from "../../helpers/harness";

describe(".dockerignore", () => {
  const scenes: readonly (readonly [text: string, ignored: string, kept: string])[] = [
    ["node_modules", "node_modules/a/b", "lib/node_modules/a node_modules2"],
    ["/a/\r\n ./b \n#c", "a/x b", "#c c"],
    ["*.log\nx?", "a.log .log xy", "d/a.log alog x"],
    ["**/*.log\na/**", "b.log d/e/b.log a/b/c", "a b.logs"],
    ["a/**/z", "a/z a/b/c/z", "z a/bz"],
    ["*.md\n!README*.md\nREADME-secret.md", "a.md README-secret.md", "README.md"],
    ["*\n!src", "a lib/b", "src/a/b"],
    ["a\n!a/b\na", "a/c", "a/b"],
    ["[ab]\nc**\nd", "d", "a cc"],
    ["c++\na+\n$1.x", "$1.x", "aa $1-x"],
    ["a\n![a]", "", "a"],
  ];
  for (const [text, ignored, kept] of scenes)
    it(`reads ${JSON.stringify(text)}`, () => {
      const rules = ignoreRules(text);
      assert.equal(
        `${ignored} ${kept}`
          .split(" ")
          .filter((file) => rules.ignores(file))
          .join(" "),
        ignored,
      );
    });

  it("skips a folder only if no exception can match in it", () => {
    const skips = (exception: string): boolean => ignoreRules(`a\n!${exception}`).ignoresAllIn("a");
    assert.deepEqual(["*.md", "b/c", "a/c", "*/c", "**/c"].map(skips), [true, true, false, false, false]);
  });

  it("leaves out of a context what both builders ignore, even if it is unreadable", async () => {
    using context = new Scratch();
    const list = (): Promise<string[]> => unignoredFiles(context.path, context.at("Dockerfile"));
    try {
      mkdirSync(context.at("lib"));
      mkdirSync(context.at("data"), { mode: 0 });
      for (const name of ["app", "lib/keep", "lib/other"]) context.file(name, "");
      context.file(".dockerignore", "\uFEFF*ignore\ndata\nlib\n!**/keep");
      assert.deepEqual(await list(), ["app", "lib/keep"]);
      context.file("Dockerfile.dockerignore", "*ignore\ndata\napp");
      assert.deepEqual(await list(), ["app", "lib/keep", "lib/other"]);
    } finally {
      chmodSync(context.at("data"), 0o700);
    }
  });
});
