import assert from "node:assert/strict";
import * as path from "node:path";
import ts from "typescript";
import { packageRoot } from "../../../core/system/paths";
import { axisTargets } from "../../../core/config/axes/axis-names";
import { clusterSchema } from "../../../core/config/cluster/cluster-schema";
import { matrixFileSchema } from "../../../core/config/files/file-schema";
import { keysOf, schemasAt } from "../../../core/validation/schema-walk";

const preamble = `import * as mm from "mesos-matrix/automation";
const mesos = "1.11.0", axes = { mesos: [mesos] }, test = { command: ["true"] };\n`;

/** Asks what an editor would show for a script that imports the compiled package. */
describe("the types of mesos-matrix/automation", () => {
  const file = path.join(packageRoot, "script.ts");
  let script = "";
  const editor = ts.createLanguageService({
    ...ts.sys,
    useCaseSensitiveFileNames: () => true,
    getCompilationSettings: () => ({
      strict: true,
      module: ts.ModuleKind.NodeNext,
      lib: ["lib.es2022.d.ts"],
    }),
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    getScriptFileNames: () => [file],
    getScriptVersion: (name) => (name === file ? script : ""),
    getScriptSnapshot: (name) =>
      ts.ScriptSnapshot.fromString(name === file ? script : (ts.sys.readFile(name) ?? "")),
  });
  after(() => editor.dispose());

  /** Returns each error after the text that it underlines. */
  function errorsIn(code: string): string[] {
    script = preamble + code;
    return editor
      .getSemanticDiagnostics(file)
      .map(
        ({ start = 0, length = 0, messageText }) =>
          `'${script.slice(start, start + length)}': ${ts.flattenDiagnosticMessageText(messageText, "\n")}`,
      );
  }

  /** The cursor is at `|`. */
  function completions(code: string): string[] | undefined {
    script = preamble + code.replace("|", "");
    return editor
      .getCompletionsAtPosition(file, preamble.length + code.indexOf("|"), {})
      ?.entries.map(({ name }) => name)
      .sort();
  }

  it("accept paths, ranges and builds on the axes", () => {
    const axes = `{ mesos: [">=1.8", { range: ">=1.10", rc: "include" }, { version: mesos, image: { installTree: "rc" } }],
      "agents[0].count": [1, 2], "agents.*.image": ["apache"], tls: [true, false], drill: ["none"] }`;
    assert.deepEqual(errorsIn(`mm.runMatrix({ axes: ${axes}, exclude: [{ mesos, tls: true }], test })`), []);
  });

  it("offer every name of an axis that needs no path, and no other", () => {
    const accepted = [...keysOf(clusterSchema), "drill"].filter((key) => Array.isArray(axisTargets(key, {})));
    assert.deepEqual(completions('const name: mm.AxisName = "|"'), accepted.sort());
  });

  it("accept annotated settings for a spec", () => {
    const code = `declare const cluster: mm.ClusterSettings, matrix: mm.MatrixSettings;
      mm.startCluster(mm.clusterSpec(cluster)); mm.runMatrix(mm.matrixSpec(matrix))`;
    assert.deepEqual(errorsIn(code), []);
  });

  it("offer none of our own options", () => {
    const offered = completions('mm.runMatrix("matrix.yaml", { re| })');
    assert.deepEqual(
      offered?.filter((name) => /reporter|retries|hostsProgram|giveUp/.test(name)),
      ["reporter"],
    );
  });

  it("offer the keys of a cluster file as arguments, and none that only a spec has", () => {
    const calls = ['new Cluster("ci", $)', "mm.startCluster($)"];
    const offered = (settings: string): unknown[] =>
      calls.map((call) =>
        completions(`import { Cluster } from "mesos-matrix"; ${call.replace("$", settings)}`)
          // These are the methods of a Pulumi output.
          ?.filter((key) => !["apply", "get"].includes(key)),
      );
    for (const [settings, place] of [
      ["{ x| }", []],
      ['{ mesos: { version: "1.11.0" }, masters: { x| } }', ["masters"]],
      ["{ agents: [{ x| }] }", ["agents", 0]],
    ] as const) {
      const keys = schemasAt(clusterSchema, place).flatMap(keysOf).sort();
      assert.deepEqual(offered(settings), [keys, keys]);
    }
    assert.deepEqual(
      offered('{ timings: "|" }'),
      calls.map(() => ["default", "fast"]),
    );
  });

  it("have the keys of a matrix file", () => {
    const places = {
      MatrixSettings: [],
      TestSettings: ["test"],
      TestUpgrade: ["test", "upgrade"],
      TestDrillSettings: ["test", "drill"],
      DrillMessage: ["test", "drill", "when"],
    };
    for (const [type, place] of Object.entries(places)) {
      const keys = new Set(schemasAt(matrixFileSchema, place).flatMap(keysOf));
      assert.deepEqual(
        completions(`const value: mm.${type} = { | }`),
        [...keys].filter((key) => !["apiVersion", "kind"].includes(key)).sort(),
      );
    }
  });
});
