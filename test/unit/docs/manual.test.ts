import assert from "node:assert/strict";
import { filesContaining, inlineCode, read, userPages } from "../../helpers/docs/pages";

describe("the manual for users", () => {
  it("gives remedies only for messages that are in the code", () => {
    const firstCells = read("docs/troubleshooting.md").match(/^\|[^|]*/gm) ?? [];
    const messages = firstCells.flatMap(inlineCode);
    const isProductCode = (file: string) => /^(?!test\/).*\.[jt]s$/.test(file);
    assert.notDeepEqual(messages, []);
    assert.deepEqual(
      messages.filter((message) => !filesContaining(message).some(isProductCode)),
      [],
    );
  });

  it("says whose `up` it means, because Pulumi's and ours behave differently", () => {
    const bare = ["README.md", ...userPages].flatMap((page) =>
      inlineCode(read(page))
        .filter((code) => /^up\b/.test(code))
        .map((code) => `${page}: ${code}`),
    );
    assert.deepEqual(bare, []);
  });

  it("takes the README's figures from the page on performance", () => {
    const secondsIn = (text: string): string[] => text.match(/(?<=^\|[^|\n]+\| )\d+\.\d+/gm) ?? [];
    const headline = secondsIn(read("README.md"));
    const measured = secondsIn(read("docs/performance.md"));
    assert.notDeepEqual(headline, []);
    assert.deepEqual(
      headline.filter((figure) => !measured.includes(figure)),
      [],
    );
  });
});
