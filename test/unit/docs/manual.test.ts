import assert from "node:assert/strict";
import { filesContaining, inlineCode, read } from "../../helpers/docs/pages";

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
});
