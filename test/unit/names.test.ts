import assert from "node:assert/strict";
import ts from "typescript";
import { groupBy } from "../../core/base/collections";
import { filesContaining, read } from "../helpers/docs/pages";

function exportedNames(file: string): string[] {
  const { statements } = ts.createSourceFile(file, read(file), ts.ScriptTarget.Latest);
  const names = statements.filter(isExported).flatMap((statement) => {
    const declarations = ts.isVariableStatement(statement)
      ? statement.declarationList.declarations
      : [statement];
    return declarations.flatMap((declaration) => {
      const name = ts.getNameOfDeclaration(declaration as ts.Declaration);
      return name !== undefined && ts.isIdentifier(name) ? [name.text] : [];
    });
  });
  // Overloads repeat a name within one file.
  return [...new Set(names)];
}

function isExported(statement: ts.Statement): boolean {
  const modifiers = ts.canHaveModifiers(statement) ? ts.getModifiers(statement) : undefined;
  return modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) ?? false;
}

describe("an exported name", () => {
  // The generated public types are not searched, because git ignores them. Their names are released.
  it("is declared in only one file of the product", () => {
    const declared = filesContaining("export ")
      .filter((file) => /^(?:core|components|automation|legacy)\/.*\.ts$/.test(file))
      .flatMap((file) => exportedNames(file).map((name) => ({ name, file })));
    const repeated = [...groupBy(declared, ({ name }) => name)]
      .filter(([, places]) => places.length > 1)
      .map(([name, places]) => `${name}: ${places.map(({ file }) => file).join(", ")}`);

    assert.ok(declared.some(({ name }) => name === "planCluster"));
    assert.deepEqual(repeated, [], "keep one, or give each a name that says what it is");
  });
});
