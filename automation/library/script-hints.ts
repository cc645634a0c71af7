// The config's remedies are written for YAML files. This rewrites them for settings that come from JavaScript.
import { parseDocument } from "yaml";
import { isMapping } from "../../config/problems/document-part";
import type { Problem } from "../../config/problems/problem";

export function inJavaScript(problem: Problem): Problem {
  return { ...problem, cure: durationCure(problem) ?? literalCure(problem) ?? problem.cure };
}

/** Times in JavaScript are usually milliseconds. */
function durationCure({ message }: Problem): string | undefined {
  const given = Number(/^(\d+) is a number, but .* with its unit/.exec(message)?.[1] ?? 0);
  if (given === 0) return undefined;
  return given >= 1000 && given % 500 === 0
    ? `write "${Math.ceil(given / 1000)}s" if you meant milliseconds`
    : `write "${given}s" for seconds or "${given}m" for minutes`;
}

function literalCure({ cure }: Problem): string | undefined {
  const [, key, yaml] = /^write (\w+): ([[{].*[\]}])$/.exec(cure) ?? [];
  // An ellipsis on its own is a placeholder.
  if (key === undefined || yaml === undefined || /[[ ]\.\.\./.test(yaml)) return undefined;
  const document = parseDocument(yaml);
  return document.errors.length > 0 ? undefined : `write ${key}: ${literal(document.toJS())}`;
}

function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (!isMapping(value)) return JSON.stringify(value);
  const entries = Object.entries(value).map(
    ([key, inner]) => `${/^[a-z]\w*$/i.test(key) ? key : JSON.stringify(key)}: ${literal(inner)}`,
  );
  return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
}
