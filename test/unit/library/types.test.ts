import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import ts from "typescript";
import { packageRoot } from "../../../automation/system/paths";
import { allRules } from "../../../config/compatibility/rules";
import { IMAGES } from "../../../config/fields/field-rules";
import {
  LOAD_BALANCER_IMAGES,
  MARATHON_IMAGES,
  MESOS_DNS_IMAGES,
} from "../../../config/services/service-rules";
import { placements } from "../../../config/targets/agent-placement";
import { diskTypes } from "../../../config/targets/gcp-disks";

const cluster = (keys: string): string => `new mesos.Cluster("ci", { mesos: "1.11.0", ${keys} })`;

/** Each mistake, with the word that its error must quote or underline. */
const mistakes: readonly (readonly [word: string, code: string])[] = [
  ["mesos", 'new mesos.Cluster("ci", {})'],
  ["mesos", 'new mesos.Cluster("ci", { mesos: 1.11 })'],
  ["image", 'new mesos.Cluster("ci", { mesos: { version: "1.11.0", image: "apach" } })'],
  ["agent", cluster("agent: [{ count: 2 }]")],
  ["cuont", cluster("agents: [{ cuont: 2 }]")],
  ["count", cluster('agents: [{ count: "2" }]')],
  ["masters", cluster("masters: 3")],
  ["tls", cluster('tls: "true"')],
  ["timings", cluster('timings: "quick"')],
  ["containerizers", cluster('agents: [{ containerizers: "docker, mesos" }]')],
  ['"task-lost"', cluster('confirm: ["task-lost"]')],
  ["region", cluster('target: { kind: "gcp" }')],
  ["host", cluster('target: { kind: "ssh", host: ["a"] }')],
  ["port", cluster('containers: { db: { image: "postgres:16", port: 5432 } }')],
  ["password", cluster('registry: { address: "a.example", username: "ann", password: "clear" }')],
  ["masterUrl", `${cluster("")}.masterUrl`],
  ["region", 'new mesos.GcpHosts("pool", { count: 3 })'],
  ["machinetype", 'new mesos.GcpHosts("pool", { region: "europe-west1", machinetype: "e2-small" })'],
];

const unions: Readonly<Record<string, readonly string[]>> = {
  "mesos.MesosImage": IMAGES,
  "mesos.RuleId": allRules().map(({ id }) => id),
  'mesos.Marathon["image"]': MARATHON_IMAGES,
  'mesos.MesosDns["image"]': MESOS_DNS_IMAGES,
  'mesos.LoadBalancer["image"]': LOAD_BALANCER_IMAGES,
  'Required<mesos.Host>["roles"][number]': placements,
  'Required<mesos.GcpMachines>["disk"]["type"]': diskTypes,
};

const everyMember = (type: string, values: readonly string[]): string =>
  `const all: Record<Extract<${type}, string>, 1> = ${JSON.stringify(Object.fromEntries(values.map((one) => [one, 1])))}`;

describe("the components' types", function () {
  this.timeout(120_000);
  const correct = readFileSync(path.join(packageRoot, "test/e2e/library-programs/cluster.ts.txt"), "utf8");
  const sources = [
    correct,
    ...mistakes.map(([, code]) => code),
    ...Object.entries(unions).map((one) => everyMember(...one)),
  ];
  // These files exist only in memory. Inside the package, its own name resolves to its declarations.
  const files = sources.map((_, i) => path.join(packageRoot, `program-${i}.ts`));
  let program: ts.Program;

  before(() => {
    const options = { strict: true, module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ES2022 };
    const host = ts.createCompilerHost(options);
    host.readFile = (file) =>
      files.includes(file)
        ? `import * as mesos from "mesos-matrix";\n${sources[files.indexOf(file)]!}`
        : ts.sys.readFile(file);
    program = ts.createProgram(files, options, host);
  });

  /** Returns the errors as an editor or a terminal shows them, with the word that each underlines. */
  const errorsOf = (code: string): string =>
    program
      .getSemanticDiagnostics(program.getSourceFile(files[sources.indexOf(code)]!))
      .map(
        ({ messageText, file, start = 0, length = 0 }) =>
          `'${file!.text.slice(start, start + length)}': ${ts.flattenDiagnosticMessageText(messageText, "\n")}`,
      )
      .join("\n");

  it("accept inputs at any depth, and plain settings", () => assert.equal(errorsOf(correct), ""));

  for (const [word, code] of mistakes) {
    it(`name ${word} in the error for ${code}`, () => {
      assert.ok(errorsOf(code).includes(`'${word}'`), errorsOf(code));
      assert.doesNotMatch(errorsOf(code), /\bplan\b/);
    });
  }

  for (const [type, values] of Object.entries(unions))
    it(`have exactly the valid values in ${type}`, () =>
      assert.equal(errorsOf(everyMember(type, values)), ""));

  it("describe every key and output", () => {
    const keys: (ts.PropertySignature | ts.PropertyDeclaration)[] = [];
    const visit = (node: ts.Node): void => {
      if (ts.isPropertySignature(node) || ts.isPropertyDeclaration(node)) keys.push(node);
      node.forEachChild(visit);
    };
    program.getTypeChecker();
    program
      .getSourceFiles()
      .filter(({ fileName }) => /library\/(?:settings\/|cluster-component)/.test(fileName))
      .forEach(visit);
    assert.ok(keys.length > 100);
    assert.deepEqual(
      keys.filter((key) => ts.getJSDocCommentsAndTags(key).length === 0).map((key) => key.getText()),
      [],
    );
  });
});
