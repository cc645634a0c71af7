// @ts-check
// The report's types are inferred from its schema, so their fields have no comments for TypeDoc to find.
"use strict";
const path = require("node:path");

/** @typedef {{ description?: string, properties?: Record<string, Schema>, items?: Schema }} Schema */

/**
 * Copies the schema's descriptions to the fields that have none.
 * @param {import("typedoc", { with: { "resolution-mode": "import" } }).ProjectReflection} project
 * @param {string} dist the folder of the compiled code
 */
async function describeReportFields(project, dist) {
  const { Comment, DeclarationReflection } = await import("typedoc");
  /** @type {(field: unknown, schema: Schema | undefined) => void} */
  const describe = (field, schema) => {
    if (!(field instanceof DeclarationReflection) || schema === undefined) return;
    const { description, properties } = schema;
    if (description !== undefined) {
      const text = description.replace(/^[a-z](?=[a-z]*[ ,])/, (first) => first.toUpperCase());
      field.comment ??= new Comment([{ kind: "text", text: text.endsWith(".") ? text : `${text}.` }]);
    }
    const { children = [] } = field.type?.type === "reflection" ? field.type.declaration : field;
    for (const child of children) describe(child, properties?.[child.name]);
  };
  /** @type {{ reportJsonSchema: () => Schema }} */
  const { reportJsonSchema } = require(path.join(dist, "automation", "report", "run-report.js"));
  const report = reportJsonSchema();
  const cell = report.properties?.cells?.items;
  const schemas = { RunReport: report, CellResult: cell, DrillResult: cell?.properties?.drill };
  for (const [name, schema] of Object.entries(schemas))
    describe(project.getChildByName(["automation", name]), schema);
}

module.exports = { describeReportFields };
