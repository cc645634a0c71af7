import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import ts from "typescript";
import { parse } from "yaml";
import { clusterSchema } from "../../../core/config/cluster/cluster-schema";
import { packageRoot } from "../../../core/system/paths";

const program = (settings: string): string =>
  `import { Cluster } from "mesos-matrix";\nnew Cluster("ci", { ${settings} });`;
const withMesos = (settings: string): string => program(`mesos: "1.11.0", ${settings}`);

const mistakes: readonly (readonly [code: string, advice: string])[] = [
  [program('version: "1.11.0", image: "apache"'), "like mesos: { version: '1.11.0', image: 'apache' }"],
  [program('mesos: "1.11.0"').replace('"ci", ', ""), "put a name before the settings"],
  [program("mesos: 1.11"), `WriteItLike<"mesos: '1.11.0'"`],
  [
    program('mesos: { version: "1.11.0", masters: { count: 3 } }'),
    "'masters' does not exist here: move it to the top level",
  ],
  [program('apiVersion: "mesos-matrix/v1"'), "pass just what is below cluster"],
  [withMesos("protect: true"), "move it to the third argument: { protect: ... }"],
  [withMesos("agentCount: 2"), "move it into agents, like agents: [{ count: 2 }]"],
  [withMesos('hosts: ["a"]'), "move it into target, like target: { kind: 'ssh', hosts: ["],
  [withMesos("slaves: 2"), "write agents instead, like agents: [{ count: 2"],
  [withMesos("masters: 3"), `WriteItLike<"masters: { count: 3 }"`],
  [withMesos("masters: { replicas: 3 }"), "write count instead, like count: 3"],
  [withMesos("agents: { count: 2 }"), `WriteItLike<"agents: [{ count: 2`],
  [withMesos("agents: [{ count: 1, cpus: 1, mem: 512 }]"), "write it like resources: 'cpus:1;mem:512'"],
  [withMesos("agents: [{ resources: { cpus: 1 } }]"), `WriteItLike<"resources: 'cpus:1;mem:512'"`],
  [withMesos('agents: [{ count: "2" }]'), "count: 2, or read it with config.requireNumber"],
  [withMesos("readyTimeout: 60"), `WriteItLike<"readyTimeout: '2m'"`],
  [withMesos('target: "gcp"'), "{ kind: 'gcp', region: 'europe-west1' }"],
  [withMesos('target: { kind: "ssh", hosts: [{ host: "a" }] }'), "write address instead"],
  [withMesos('containers: { db: { image: "postgres:16", env: {} } }'), "write environment instead"],
];

// With a key half typed, the arguments match no overload, and the editor considers them all.
const cursor = "x/* cursor */";
const completions: readonly (readonly [code: string, real: string, wrong: string])[] = [
  [program(cursor), "masters", "version"],
  [withMesos(`masters: { ${cursor} }`), "count", "replicas"],
  [withMesos(`agents: [{ ${cursor} }]`), "resources", "cpus"],
];

const sameValues = `import { Cluster, type ClusterArgs } from "mesos-matrix";
type Last = ConstructorParameters<typeof Cluster>[1];
export const there = (args: ClusterArgs): Last => args;
export const back = (args: Last): ClusterArgs => args;`;

describe("the compiler's advice on a cluster's settings", () => {
  const sources = [sameValues, ...[...mistakes, ...completions].map(([code]) => code)];
  // These files exist only in memory. Inside the package, its own name resolves to its declarations.
  const files = sources.map((_, i) => path.join(packageRoot, `program-${i}.ts`));
  const fileOf = (code: string): string => files[sources.indexOf(code)]!;
  const readFile = (file: string): string | undefined =>
    sources[files.indexOf(file)] ?? ts.sys.readFile(file);
  const editor = ts.createLanguageService({
    readFile,
    fileExists: (file) => files.includes(file) || ts.sys.fileExists(file),
    getScriptFileNames: () => files,
    getScriptVersion: () => "1",
    getScriptSnapshot: (file) => ts.ScriptSnapshot.fromString(readFile(file) ?? ""),
    getCurrentDirectory: () => packageRoot,
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    getCompilationSettings: () => ({ strict: true, module: ts.ModuleKind.NodeNext }),
  });
  const errorsOf = (code: string): string =>
    editor
      .getSemanticDiagnostics(fileOf(code))
      .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n"))
      .join("\n");

  after(() => editor.dispose());

  it("accepts exactly the values of ClusterArgs", () => assert.equal(errorsOf(sameValues), ""));

  for (const [code, advice] of mistakes)
    it(`has the remedy for ${code.split("\n")[1]!}`, () =>
      assert.ok(errorsOf(code).includes(advice), errorsOf(code)));

  for (const [code, real, wrong] of completions)
    it(`lets an editor offer ${real}, but not ${wrong}`, () => {
      const { entries } = editor.getCompletionsAtPosition(fileOf(code), code.indexOf(cursor) + 1, {})!;
      assert.deepEqual(
        [real, wrong].filter((key) => entries.some(({ name }) => name === key)),
        [real],
      );
    });

  it("suggests only settings that the schema accepts", () => {
    const [, , top] = readFileSync(path.join(packageRoot, "components/advice.generated.ts"), "utf8").split(
      "export declare class",
    );
    const examples = [...top!.matchAll(/(?:, like |WriteItLike<")(\w+): ([^"]*)"/g)].flatMap(
      ([, key, values]) =>
        values!.split(" or ").map((value) => ({ mesos: "1.11.0", [key!]: parse(value) as unknown })),
    );
    assert.ok(examples.length > 100);
    assert.deepEqual(
      examples.filter((settings) => !clusterSchema.safeParse(settings).success),
      [],
    );
  });
});
