import { isAlias, isMap, isScalar, isSeq, type Node, type YAMLMap } from "yaml";
import type { Fault, Path } from "../../validation/fault";

interface Entry {
  readonly key: Node;
  readonly value: Node;
}

interface Found {
  readonly node: Node | undefined;
  /** The node's key, if its parent is a mapping. */
  readonly key: Node | undefined;
  /** The number of trailing path segments that do not exist in the document. */
  readonly missing: number;
}

/** Maps value paths back to the document's source text. */
export class NodeFinder {
  readonly #entries = new WeakMap<YAMLMap, ReadonlyMap<string, Entry>>();

  constructor(
    private readonly root: Node | null,
    private readonly anchors: ReadonlyMap<string, Node>,
  ) {}

  /**
   * Returns the offset of `path` in the source text. If only the first part of the path exists, returns the offset of
   * the last key that does exist.
   */
  offset(path: Path, at: Fault["at"]): number {
    const { node, key, missing } = this.#find(path);
    const chosen = (at === "key" || missing > 0) && key !== undefined ? key : node;
    return chosen?.range?.[0] ?? this.root?.range?.[0] ?? 0;
  }

  /** What the user typed for the scalar at `path`, without quotes. */
  text(path: Path): string | undefined {
    const { node, missing } = this.#find(path);
    return missing === 0 && isScalar(node) && typeof node.source === "string" ? node.source : undefined;
  }

  #find(path: Path): Found {
    let found: Found = { node: this.root ?? undefined, key: undefined, missing: path.length };
    for (const [i, part] of path.entries()) {
      const at = this.#resolved(found.node);
      const missing = path.length - i - 1;
      if (isMap(at)) {
        const entry = this.#entriesOf(at).get(String(part));
        if (entry === undefined) return found;
        found = { node: entry.value, key: entry.key, missing };
      } else if (isSeq(at) && typeof part === "number" && at.items[part] !== undefined) {
        found = { node: at.items[part] as Node, key: undefined, missing };
      } else {
        return found;
      }
    }
    return found;
  }

  #entriesOf(map: YAMLMap): ReadonlyMap<string, Entry> {
    const known = this.#entries.get(map);
    if (known !== undefined) return known;
    const entries = new Map<string, Entry>();
    for (const { key, value } of map.items) {
      if (isScalar(key)) entries.set(String(key.value), { key, value: (value ?? key) as Node });
    }
    this.#entries.set(map, entries);
    const merged = map.items
      .filter(({ key }) => isMergeKey(key))
      .map(({ value }) => this.#resolved(value))
      .flatMap((one) => (isSeq(one) ? one.items.map((item) => this.#resolved(item)) : one));
    for (const [name, entry] of merged.flatMap((one) => (isMap(one) ? [...this.#entriesOf(one)] : [])))
      if (!entries.has(name)) entries.set(name, entry);
    return entries;
  }

  #resolved(node: unknown): unknown {
    return isAlias(node) ? this.anchors.get(node.source) : node;
  }
}

/** In quotes, `<<` is an ordinary key. Source: https://yaml.org/type/merge.html */
export function isMergeKey(key: unknown): boolean {
  return isScalar(key) && key.value === "<<" && key.type === "PLAIN";
}
