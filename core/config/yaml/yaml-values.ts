import { isAlias, isMap, isScalar, isSeq, type Node } from "yaml";
import { isMapping } from "../../base/json";
import { type Fault, type Finding, type Path, show } from "../../validation/fault";
import { isMergeKey } from "./yaml-nodes";

const MAX_DEPTH = 50;
const MAX_VALUES = 50_000;

/** The plain values of a YAML document. */
export interface YamlValues {
  readonly value: unknown;
  readonly anchors: ReadonlyMap<string, Node>;
  readonly faults: readonly Fault[];
  /** Why reading was aborted. If set, the other fields are meaningless. */
  readonly refused: (Finding & { readonly offset: number }) | undefined;
}

/**
 * Converts YAML nodes to plain values, expanding aliases. Unlike the library's `toJS`, it finds duplicate
 * keys in linear time, limits alias expansion, and rejects keys such as `__proto__`.
 */
export function readNodes(root: Node | null): YamlValues {
  const reader = new Reader();
  const value = reader.read(root, [], 0);
  return { value, anchors: reader.anchors, faults: reader.faults, refused: reader.refused };
}

class Reader {
  readonly anchors = new Map<string, Node>();
  readonly faults: Fault[] = [];
  refused: YamlValues["refused"];
  #values = 0;

  read(node: unknown, path: Path, depth: number): unknown {
    if (this.refused !== undefined) return undefined;
    const offset = (node as Node | null)?.range?.[0] ?? 0;
    if (depth > MAX_DEPTH) {
      this.refused = {
        offset,
        message: `lists and mappings are nested more than ${MAX_DEPTH} deep here, or an alias contains itself`,
        remedy: "flatten it; no valid key is 10 levels deep",
      };
      return undefined;
    }
    this.#values += 1;
    if (this.#values > MAX_VALUES) {
      this.refused = {
        offset,
        message: `the file has more than ${MAX_VALUES} values once its aliases (*name) are expanded`,
        remedy: "use fewer aliases of aliases",
      };
      return undefined;
    }
    if (isAlias(node)) {
      const target = this.anchors.get(node.source);
      if (target !== undefined) return this.read(target, path, depth + 1);
      const name = show(node.source).slice(1, -1);
      this.refused = {
        offset,
        message: `the alias *${name} has no anchor before it`,
        remedy: `write &${name} before the value that it repeats, or put it in quotes`,
      };
      return undefined;
    }
    if ((isScalar(node) || isMap(node) || isSeq(node)) && node.anchor !== undefined) {
      this.anchors.set(node.anchor, node);
    }
    if (isScalar(node)) return node.value;
    if (isSeq(node)) return node.items.map((item, i) => this.read(item, [...path, i], depth + 1));
    if (!isMap(node)) return null;
    return this.#readMap(node.items, path, depth);
  }

  #readMap(items: readonly { key: unknown; value: unknown }[], path: Path, depth: number): unknown {
    const entries = new Map<string, unknown>();
    const merged: unknown[] = [];
    for (const { key, value } of items) {
      if (isMergeKey(key)) {
        merged.push(...[this.read(value, path, depth + 1)].flat());
        continue;
      }
      const name = this.#keyName(key, path);
      if (name === undefined) continue;
      if (entries.has(name)) {
        this.#fault([...path, name], "key", {
          message: `${show(name)} is written twice`,
          remedy: "keep one of the two",
        });
      }
      entries.set(name, this.read(value, [...path, name], depth + 1));
    }
    if (!merged.every(isMapping))
      this.#fault([...path, "<<"], "key", {
        message: "<< can merge only mappings",
        remedy: "write <<: *name, or <<: [*one, *other]",
      });
    // The mapping's own keys win, and then those of the earlier mappings.
    for (const [name, value] of merged.filter(isMapping).flatMap((one) => Object.entries(one)))
      if (!entries.has(name)) entries.set(name, value);
    return Object.fromEntries(entries);
  }

  #keyName(key: unknown, path: Path): string | undefined {
    const text =
      isScalar<string | number | boolean | null>(key) && key.value !== null ? String(key.value) : undefined;
    if (text === undefined) {
      this.#fault(path, "value", {
        message: "a key here is not plain text",
        remedy: "write every key as a word",
      });
      return undefined;
    }
    if (text === "__proto__") {
      this.#fault([...path, text], "key", {
        message: '"__proto__" is not allowed as a key',
        remedy: "remove it",
      });
      return undefined;
    }
    return text;
  }

  #fault(path: Path, at: Fault["at"], finding: Finding): void {
    this.faults.push({ path, at, ...finding });
  }
}
