import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import ts from "typescript";
import { packageRoot } from "../../core/system/paths";
import { longSentences } from "./sentences";

const folders = ["core", "components", "automation", "legacy"];

/** The files that this test skips: `explain` may print long background text, and the stylesheet is not prose. */
const exempt = /^automation\/(?:explain\/|report\/formats\/page\/stylesheet)/;

/** A placeholder for an interpolated value, such as a version or a node's name. */
const value = "x".repeat(12);

/** Returns the text of a string literal, a template literal or a concatenation of such literals. */
function textOf(node: ts.Node): string | undefined {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (ts.isTemplateExpression(node))
    return [node.head, ...node.templateSpans.map(({ literal }) => literal)]
      .map(({ text }) => text)
      .join(value);
  if (!ts.isBinaryExpression(node) || node.operatorToken.kind !== ts.SyntaxKind.PlusToken) return undefined;
  return (textOf(node.left) ?? value) + (textOf(node.right) ?? value);
}

function stringsIn(file: string): { file: string; text: string }[] {
  const found: { file: string; text: string }[] = [];
  const visit = (node: ts.Node): void => {
    // Skip tagged templates, because they contain markup. Also skip the `fact` text of compatibility rules, because
    // only `explain` prints it.
    if (ts.isPropertyAssignment(node) && ts.isIdentifier(node.name) && node.name.text === "fact") return;
    if (ts.isTaggedTemplateExpression(node)) return;
    const text = textOf(node);
    if (text !== undefined) found.push({ file, text });
    ts.forEachChild(node, visit);
  };
  visit(
    ts.createSourceFile(file, readFileSync(path.join(packageRoot, file), "utf8"), ts.ScriptTarget.Latest),
  );
  return found;
}

describe("the user-facing text in the source code", () => {
  it("has no sentence longer than 200 characters", () => {
    const strings = folders
      .flatMap((folder) =>
        readdirSync(path.join(packageRoot, folder), { recursive: true, encoding: "utf8" }).map((file) =>
          path.posix.join(folder, file),
        ),
      )
      .filter((file) => /\.[jt]s$/.test(file) && !exempt.test(file))
      .flatMap(stringsIn);
    assert.ok(strings.some(({ text }) => text === "there is no such file"));
    assert.deepEqual(
      strings.flatMap(({ file, text }) => longSentences(text).map((sentence) => `${file}: ${sentence}`)),
      [],
    );
  });
});
