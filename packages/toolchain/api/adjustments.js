// @ts-check
// TypeDoc plugins that make the reference readable without the source.
"use strict";

/** @import * as TypeDoc from "typedoc" with { "resolution-mode": "import" } */
/** @typedef {(td: typeof TypeDoc, converter: TypeDoc.Converter) => void} Plugin */

/**
 * TypeDoc drops the argument of `DeepInput<Masters>` if the key comes from a mapped type.
 * @type {Plugin}
 */
function keepInputTypes(td, converter) {
  converter.on(td.Converter.EVENT_CREATE_DECLARATION, (context, key) => {
    const [node] = context.getSymbolFromReflection(key)?.declarations ?? [];
    if (node === undefined || !td.TypeScript.isPropertySignature(node)) return;
    if (key.type?.type === "reference" && key.type.name === "DeepInput")
      key.type.typeArguments = [converter.convertType(context.withScope(key), node.type)];
  });
}

/**
 * An interface's table includes the inherited keys, so a base such as `Omit<PublicRunOptions, ...>` only distracts.
 * @type {Plugin}
 */
function hideBases(td, converter) {
  converter.on(
    td.Converter.EVENT_RESOLVE_END,
    ({ project }) => {
      for (const one of project.getReflectionsByKind(td.ReflectionKind.Interface))
        if (one.isDeclaration()) delete one.typeHierarchy;
    },
    -1,
  );
}

/**
 * Adds a page for the types that an export mentions, but that are not exported themselves.
 * @type {Plugin}
 */
function addMentionedTypes(td, converter) {
  converter.on(
    td.Converter.EVENT_RESOLVE_BEGIN,
    (context) => {
      const { project, programs } = context;
      context.setActiveProgram(programs[0]);
      const page = context.createDeclarationReflection(
        td.ReflectionKind.Module,
        undefined,
        undefined,
        "other types",
      );
      page.comment = new td.Comment([
        { kind: "text", text: "The exports mention these types, which cannot be imported." },
      ]);
      context.finalizeDeclarationReflection(page);

      /** @type {Set<TypeDoc.TypeScript.Symbol>} */
      const missing = new Set();
      const visitor = td.makeRecursiveVisitor({
        reference({ reflection, symbolId }) {
          if (reflection !== undefined || symbolId?.packageName !== "mesos-matrix") return;
          const file = context.program.getSourceFile(symbolId.fileName ?? "");
          const symbol = context.checker.resolveName(
            symbolId.qualifiedName,
            file,
            td.TypeScript.SymbolFlags.Type,
            true,
          );
          if (symbol !== undefined) missing.add(symbol);
        },
      });
      const search = () => {
        for (const one of Object.values(project.reflections))
          if (one.isDeclaration() || one.isSignature() || one.isParameter()) one.type?.visit(visitor);
      };
      search();
      // The set grows during the loop, because these types mention others.
      for (const symbol of missing) {
        converter.convertSymbol(context.withScope(page), symbol);
        search();
      }
      context.setActiveProgram(undefined);
    },
    -1,
  );
}

module.exports = { addMentionedTypes, hideBases, keepInputTypes };
