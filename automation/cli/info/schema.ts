import { fileJsonSchema } from "../../../core/config/files/json-schema";
import { reportJsonSchema } from "../../report/run-report";
import type { schemaNames } from "../options";

export type SchemaName = (typeof schemaNames)[number];

const schemas: Readonly<Record<SchemaName, () => object>> = {
  cluster: () => fileJsonSchema("cluster"),
  matrix: () => fileJsonSchema("matrix"),
  report: reportJsonSchema,
};

/** `mesos-matrix schema NAME`: prints a JSON Schema, for editors and for programs that read our files. */
export function schemaCommand(name: SchemaName): number {
  process.stdout.write(`${JSON.stringify(schemas[name](), null, 2)}\n`);
  return 0;
}
