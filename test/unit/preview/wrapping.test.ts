import assert from "node:assert/strict";
import { textPreview } from "../../../automation/preview/formats/text";
import { wrapped } from "../../../automation/terminal/wrap";
import { read } from "../../helpers/docs/pages";
import { Repository } from "./repository";

describe("a preview at 80 columns", () => {
  it("continues a consequence below its text, also after the longest label", async () => {
    const file = "Pulumi.full.yaml";
    using repository = new Repository({ [file]: read(file).replace("1.11.0", "1.10.0") }).commit();
    repository.write(file, read(file));
    const text = wrapped(textPreview(await repository.preview(file), { verbose: true }), 80);
    const [, label, indent] = /^( +frameworks: +).*\n( +)/m.exec(text) ?? assert.fail(text);
    assert.equal(indent?.length, label?.length, text);
  });
});
