import assert from "node:assert/strict";
import { documentOf } from "../../../core/config/compose/file-text";
import { exceededLimit } from "../../../core/config/compose/limits";
import { composeOnDisk } from "../../../core/config/compose/run";
import { Scratch } from "../../helpers/harness";
import { refusalOf } from "./problems";

const services = "services: { db: { image: db } }\n";
const repeated = (text: string, times: number): string => `[${Array<string>(times).fill(text).join(", ")}]`;
/** Expands to about a million values. */
const aliases = [1, 2, 3, 4, 5, 6].map((i) => `x-${i}: &a${i} ${repeated(`*a${i - 1}`, 10)}\n`).join("");
const bomb = `x-0: &a0 x\n${aliases}`;
const tooLarge = /more than 100000 keys and values, or 16 MiB/;
const tooDeep = /nested more than 100 deep/;

const oversized: Record<string, readonly [string, RegExp]> = {
  "aliases of aliases": [bomb, tooLarge],
  "aliases of aliases whose names are used again": [
    bomb.replaceAll(/^x-(\d).*\*(a\d).*\n/gm, "$&r-$1: &$2 x\n"),
    tooLarge,
  ],
  "aliases of aliases in a second document": [`---\n${bomb}`, tooLarge],
  "many aliases of a long text": [`x-a: &a ${"x".repeat(100_000)}\nx-b: ${repeated("*a", 200)}\n`, tooLarge],
  "too many values": [`x-a: ${repeated("1", 100_001)}\n`, tooLarge],
  "an alias inside itself": ["x-a: &a [*a]\n", tooDeep],
  "deep lists": [`x-a: ${"[".repeat(200)}${"]".repeat(200)}\n`, tooDeep],
  "mappings that are never closed": [`x-a: ${"{a: ".repeat(200)}`, tooDeep],
  "deep indentation": [Array.from({ length: 200 }, (_, i) => `${" ".repeat(i)}x-a:\n`).join(""), tooDeep],
  "more than 1 MiB": [`# ${"x".repeat(2 ** 20)}\n`, /larger than 1 MiB/],
};

describe("an oversized Compose file", () => {
  const run = (scratch: Scratch, text: string): unknown =>
    composeOnDisk(scratch.path)({
      files: [scratch.file("compose.yaml", text)],
      services: undefined,
      profiles: [],
      empty: [],
    });

  for (const [what, [text, limit]] of Object.entries(oversized))
    it(`is refused with its limit if it has ${what}`, () => {
      using scratch = new Scratch();
      assert.match(
        refusalOf(() => run(scratch, services + text), ": invalid"),
        limit,
      );
    });

  for (const [how, text] of Object.entries({
    includes: "include: [other.yaml]\n",
    extends: "services: { web: { extends: { file: other.yaml, service: db } } }\n",
  }))
    it(`is refused by its name if another file ${how} it`, () => {
      using scratch = new Scratch();
      for (const other of [bomb, `# ${"x".repeat(2 ** 20)}\n`]) {
        scratch.file("other.yaml", services + other);
        assert.match(
          refusalOf(() => run(scratch, text), ": invalid"),
          /other\.yaml: .*(?:more|larger) than/,
        );
      }
    });

  it("is not expanded by init or a preview, which parse it themselves", () => {
    assert.equal(documentOf(`${services}x-a: ${"[".repeat(200)}${"]".repeat(200)}\n`), undefined);
  });

  it("is not confused with one that uses an anchor's name twice", () => {
    assert.equal(
      exceededLimit("x-a: &env { A: 1 }\nx-b: &base { environment: *env }\nx-c: &env { <<: *base }\n"),
      undefined,
    );
  });

  it("is not confused with one in which many services share their settings", () => {
    const shared = `x-shared: &shared { image: db, environment: ${repeated("A=1", 100)} }\nservices:\n`;
    const many = Array.from({ length: 200 }, (_, i) => `  s${i}: { <<: *shared }\n`).join("");
    assert.equal(exceededLimit(shared + many), undefined);
  });
});
