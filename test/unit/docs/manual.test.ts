import assert from "node:assert/strict";
import { filesContaining, inlineCode, read, userPages } from "../../helpers/docs/pages";

describe("the manual for users", () => {
  it("has at most 24,000 written words, as `wc -w` counts them", () => {
    const written = userPages.filter((page) => page !== "docs/commands.md");
    const words = written.flatMap((page) => read(page).match(/\S+/g) ?? []).length;
    assert.ok(
      words <= 24_000,
      `docs/*.md has ${words} words; docs/contributing/extending.md says what to leave out`,
    );
  });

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
});
