import { advise } from "../../core/base/advice";
import { fileJsonSchema } from "../../core/config/files/json-schema";
import type { TopicLine, TopicProvider, Topic } from "./topic";

interface Node {
  readonly $ref?: string;
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Node>>;
  readonly items?: Node;
  readonly anyOf?: readonly Node[];
}

/**
 * `explain` topics for the keys in cluster and matrix files. A key can be looked up by its last segment
 * (`timings`) or by its full path (`agents.resources`).
 */
export const keySubject: TopicProvider = {
  kind: "key",
  find(word) {
    const found = keys()
      .filter(({ name }) => name === word || name.endsWith(`.${word}`))
      // The least nested key is the likeliest to be meant.
      .sort((a, b) => a.name.split(".").length - b.name.split(".").length);
    const [first] = found;
    if (first === undefined) return undefined;
    const others = found.slice(1).map(({ name }) => name);
    const facts: TopicLine[] = [
      ...first.facts,
      ...(others.length === 0 ? [] : [{ label: "also", text: others.join(", ") }]),
      {
        label: "more",
        text: `docs/configuration.md; ${advise("init", "matrix.yaml")} writes a starter file`,
      },
    ];
    return { ...first, facts };
  },
  names: () => keys().map(({ name }) => name.split(".").at(-1) ?? name),
};

let known: readonly Topic[] | undefined;

function keys(): readonly Topic[] {
  return (known ??= allKeys());
}

function allKeys(): readonly Topic[] {
  const schema = fileJsonSchema("matrix") as Node & { readonly $defs: Readonly<Record<string, Node>> };
  const resolved = ({ $ref, ...node }: Node): Node =>
    $ref === undefined ? node : { ...resolved(schema.$defs[$ref.split("/").at(-1) ?? ""] ?? {}), ...node };
  // Guard against infinite recursion, because app definitions can be nested.
  const below = (given: Node, place: string, above: readonly string[] = []): Topic[] => {
    const { $ref = "" } = given;
    if ($ref !== "" && above.includes($ref)) return [];
    const around = [...above, $ref];
    const { properties = {}, items, anyOf = [] } = resolved(given);
    const parts = [...anyOf, ...(items === undefined ? [] : [items])].flatMap((node) =>
      below(node, place, around),
    );
    const own = Object.entries(properties).flatMap(([key, value]): Topic[] => {
      const name = place === "" ? key : `${place}.${key}`;
      const { description = "a value", enum: words } = resolved(value);
      const [about = ""] = description.split("\n");
      const facts = [...description.matchAll(/\n(\w+): (.*)/g)].map(([, label = "", text = ""]) => ({
        label,
        text,
      }));
      if (words !== undefined) facts.push({ label: "values", text: words.join(", ") });
      return [{ kind: "key", name, title: `in a file: ${about}`, facts }, ...below(value, name, around)];
    });
    return [...own, ...parts];
  };
  // Strip the `cluster.` prefix, because a cluster file has these keys at the top level.
  return [...new Map(below(schema, "").map((topic) => [topic.name, topic])).values()].map((topic) => ({
    ...topic,
    name: topic.name.replace(/^cluster\./, ""),
  }));
}
