import assert from "node:assert/strict";
import { chmodSync, mkdirSync, rmSync } from "node:fs";
import { containerImage } from "../../../core/images/sources/container-image";
import { quietOptions } from "../../helpers/harness";
import { imageOf, ImageStores } from "../fake/images";
import { useFakeMachine } from "../fake/machine";

describe("the image of a container with `build`", () => {
  const machine = useFakeMachine();
  let images: ReturnType<typeof imageOf>[];

  beforeEach(() => {
    images = new ImageStores(machine).images.local = [];
    machine.file("web/Dockerfile", "FROM scratch\n");
    machine.on(/^docker build .*--tag/, ({ args }) => {
      images.push(imageOf(`built-${images.length}`, [args[args.indexOf("--tag") + 1]!]));
      return {};
    });
  });

  /** Asks for the image, and returns whether Docker has built it. */
  async function builds(): Promise<boolean> {
    const before = images.length;
    await containerImage(
      "web",
      { kind: "build", context: "web", dockerfile: undefined, args: { TAG: "new" } },
      quietOptions,
    );
    return images.length > before;
  }

  describe("is built again if the engine has a new version of", () => {
    const scenes: readonly (readonly [what: string, text: string, images: string[] | undefined])[] = [
      ["its base", "# FROM no\r\nfrom --platform=$BUILDPLATFORM \\\r\n  base:1\r\n", ["base:1"]],
      ["no stage of its own", "FROM a AS one\nFROM one\nFROM scratch\nCOPY --from=0 / /", ["a"]],
      [
        "a base that gives its stage its name",
        "FROM a AS a\nFROM b AS B\nFROM A\nCOPY --from=b / /",
        ["a", "b"],
      ],
      [
        "what it copies or mounts",
        "FROM a\nCOPY --from=b / /\nRUN --mount=type=bind,from=c,target=/c ls",
        ["a", "b", "c"],
      ],
      [
        "a name from arguments",
        'ARG TAG=old NAME="app"\nARG NONE\nFROM ${NAME}-${NONE:-x}:$TAG',
        ["app-x:new"],
      ],
      ["anything, with an unknown expression", "ARG A=b.c\nFROM ${A%.c}", undefined],
      ["anything, with a URL", "FROM a\nADD https://example.com/b /", undefined],
      [
        "only its base, if a URL has a checksum",
        "FROM a\nADD --checksum=sha256:00 https://example.com/b /",
        ["a"],
      ],
    ];
    const names = ["base:1", "a", "A", "b", "c", "no", "one", "scratch", "0", "app-x:new", "app-x:old"];
    for (const [what, text, expected] of scenes)
      it(what, async () => {
        machine.file("web/Dockerfile", text);
        await builds();
        images.push(
          ...names.filter((name) => expected?.includes(name) !== true).map((name) => imageOf(name, [name])),
        );
        assert.equal(await builds(), expected === undefined);
        for (const name of expected ?? []) {
          images.push(imageOf(name, [name]));
          assert.equal(await builds(), true, name);
        }
      });
  });

  describe("is not built again for a file that .dockerignore lists", () => {
    /** Lists the files whose edits cause no build. */
    async function ignoredAmong(files: string): Promise<string> {
      const ignored = [];
      for (const file of files.trim().split(" ")) {
        machine.file(`web/${file}`, "old");
        await builds();
        machine.file(`web/${file}`, "new");
        if (!(await builds())) ignored.push(file);
        rmSync(machine.at(`web/${file.split("/")[0]}`), { recursive: true });
      }
      return ignored.join(" ");
    }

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
      ["a\n!*/c", "a/b", "a/c"],
      ["a\n!**/c", "a/b/d", "a/b/c"],
      ["\uFEFFa", "a", "b"],
    ];
    for (const [text, ignored, kept] of scenes)
      it(`as ${JSON.stringify(text)}`, async () => {
        machine.file("web/.dockerignore", text);
        assert.equal(await ignoredAmong(`${ignored} ${kept}`), ignored);
      });

    it("if both builders ignore it, even beside an unreadable folder", async () => {
      mkdirSync(machine.at("web/data"), { mode: 0 });
      using cleanUp = new DisposableStack();
      cleanUp.defer(() => chmodSync(machine.at("web/data"), 0o700));
      machine.file("web/.dockerignore", "data\nlib\nnotes\n!**/keep");
      assert.equal(await ignoredAmong("app lib/keep lib/other notes"), "lib/other notes");
      machine.file("web/Dockerfile.dockerignore", "data\napp\nnotes");
      assert.equal(await ignoredAmong("app lib/keep lib/other notes"), "notes");
    });
  });
});
