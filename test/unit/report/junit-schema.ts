import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { validateXML } from "xmllint-wasm";
import { packageRoot } from "../../../core/system/paths";

const schema = readFileSync(path.join(packageRoot, "test", "unit", "report", "junit.xsd"), "utf8");

/** Validates the text with libxml2 against the schema of Jenkins' xunit plugin. */
export async function assertValidJunit(text: string): Promise<void> {
  const { valid, rawOutput } = await validateXML({
    xml: [{ fileName: "junit.xml", contents: text }],
    schema: [schema],
  });
  assert.ok(valid, rawOutput);
}
