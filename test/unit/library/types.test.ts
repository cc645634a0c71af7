import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import ts from "typescript";
import { packageRoot } from "../../../core/system/paths";
import { allRules } from "../../../core/config/compatibility/rules";
import { IMAGES } from "../../../core/validation/field-rules";
import {
  LOAD_BALANCER_IMAGES,
  MARATHON_IMAGES,
  MESOS_DNS_IMAGES,
} from "../../../core/config/services/service-rules";
import { placements } from "../../../core/model/spec/agent-placement";
import { diskTypes } from "../../../core/config/targets/gcp-disks";
import { everyCall } from "../../../core/mesos/api/calls";
import { everyField } from "../../../core/mesos/api/fields";

const cluster = (keys: string): string => `new mesos.Cluster("ci", { mesos: "1.11.0", ${keys} })`;

const preamble = `import * as mesos from "mesos-matrix";
import * as mm from "mesos-matrix/automation";
const axes = { mesos: ["1.11.0"] }, test = { command: ["true"] };\n`;

type Mistakes = readonly (readonly [key: string, code: string])[];

/** Keys that are missing, misspelt or misplaced. The message itself names them, so a CI log does too. */
const wrongKeys: Mistakes = [
  ["mesos", 'new mesos.Cluster("ci", { agents: [{ count: 2 }] })'],
  ["version", 'new mesos.Cluster("ci", { version: "1.11.0" })'],
  ["agent", cluster("agent: [{ count: 2 }]")],
  ["cuont", cluster("agents: [{ cuont: 2 }]")],
  ["resources", cluster('masters: { resources: "cpus:1" }')],
  ["dependsOn", cluster("dependsOn: []")],
  ["kind", cluster('target: { hosts: ["a"] }')],
  ["host", cluster('target: { kind: "ssh", host: ["a"] }')],
  ["port", cluster('containers: { db: { image: "postgres:16", port: 5432 } }')],
  ["agentUrl", `${cluster("")}.agentUrl`],
  ["region", 'new mesos.GcpHosts("pool", { count: 3 })'],
  ["machinetype", 'new mesos.GcpHosts("pool", { region: "europe-west1", machinetype: "e2-small" })'],
  ["mesoss", 'mm.runMatrix({ axes: { mesoss: ["1.11.0"] }, test })'],
  ["comand", 'mm.runMatrix({ axes, test: { comand: ["true"] } })'],
  ["test", "mm.runMatrix({ axes })"],
  ["retrys", 'mm.runMatrix("matrix.yaml", { retrys: 1 })'],
  ["agent", 'mm.startCluster({ mesos: "1.11.0", agent: [] })'],
  ["reuse", 'mm.startCluster({ mesos: "1.11.0", reuse: true })'],
  ["mesos", "mm.startCluster({ masters: { count: 3 } })"],
  ["mesos", 'mm.upCluster({ name: "staging" })'],
  ["mesos", 'mm.previewCluster({ name: "staging" })'],
  ["mesos", "mm.withCluster({ tls: true }, () => 0)"],
];

/** For a wrong value, the compiler names the key in a note, which terminals and editors show. */
const wrongValues: Mistakes = [
  ["masters", cluster("masters: 3")],
  ["agents", cluster("agents: { count: 2 }")],
  ["tls", cluster('tls: "true"')],
  ["ttl", cluster("ttl: true")],
  ["timeout", "mm.runMatrix({ axes, test: { ...test, timeout: 600 } })"],
  ["command", 'mm.runMatrix({ axes, test: { command: "npm test" } })'],
  ["count", 'mm.startCluster({ mesos: "1.11.0", agents: [{ count: "2" }] })'],
];

/** The compiler has no such note inside a list or a union, such as a Pulumi input. It underlines the key or the item. */
const nestedValues: Mistakes = [
  ["mesos", 'new mesos.Cluster("ci", { mesos: 1.11 })'],
  ["count", cluster('agents: [{ count: "2" }]')],
  ["timings", '({ mesos: "1.11.0", timings: "quick" }) satisfies mesos.ClusterSettings'],
  ["password", cluster('registry: { address: "a.example", username: "ann", password: "clear" }')],
  ["reporter", 'mm.runMatrix("matrix.yaml", { reporter: "console" })'],
  ["mesos", "mm.startCluster({ mesos: 1.11 })"],
  ["masters", 'mm.startCluster({ mesos: "1.11.0", masters: 3 })'],
  ['"task-lost"', 'mm.upCluster("cluster.yaml", { confirm: ["task-lost"] })'],
];

const valuesOf = (name: string): string[] =>
  everyField.flatMap((row) => (row.of === name && row.name !== "UNKNOWN" ? row.name : []));

const unions: Readonly<Record<string, readonly string[]>> = {
  "mesos.MesosImage": IMAGES,
  "mesos.RuleId": allRules().map(({ id }) => id),
  'mesos.Marathon["image"]': MARATHON_IMAGES,
  'mesos.MesosDns["image"]': MESOS_DNS_IMAGES,
  'mesos.LoadBalancer["image"]': LOAD_BALANCER_IMAGES,
  'Required<mesos.Host>["roles"][number]': placements,
  'Required<mesos.GcpMachines>["disk"]["type"]': diskTypes,
  "mm.SchedulerCall": everyCall.flatMap(({ api, type }) => (api === "scheduler" ? type : [])),
  "mm.SchedulerEvent": valuesOf("scheduler.Event.Type"),
  "mm.TaskState": valuesOf("TaskState"),
};

const everyMember = (type: string, values: readonly string[]): string =>
  `const all: Record<Extract<${type}, string>, 1> = ${JSON.stringify(Object.fromEntries(values.map((one) => [one, 1])))}`;

describe("the library's types", () => {
  const correct = ["cluster", "const"].map((name) =>
    readFileSync(path.join(packageRoot, `test/fixtures/library-programs/${name}.ts.txt`), "utf8"),
  );
  const sources = [
    ...correct,
    ...[...wrongKeys, ...wrongValues, ...nestedValues].map(([, code]) => code),
    ...Object.entries(unions).map((one) => everyMember(...one)),
  ];
  // These files exist only in memory. Inside the package, its own name resolves to its declarations.
  const files = sources.map((_, i) => path.join(packageRoot, `program-${i}.ts`));
  const options = { strict: true, module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ES2022 };
  const host = ts.createCompilerHost(options);
  let program: ts.Program;

  before(() => {
    host.readFile = (file) =>
      files.includes(file) ? preamble + sources[files.indexOf(file)]! : ts.sys.readFile(file);
    program = ts.createProgram(files, options, host);
  });

  const diagnosticsOf = (code: string): readonly ts.Diagnostic[] =>
    program.getSemanticDiagnostics(program.getSourceFile(files[sources.indexOf(code)]!));
  /** The output of `tsc` when piped, which has no source excerpts. */
  const errorsOf = (code: string): string => ts.formatDiagnostics(diagnosticsOf(code), host);

  it("have one signature for Cluster", () => {
    const declared = program.getSourceFile(path.join(packageRoot, "dist/components/cluster.d.ts"));
    assert.equal(declared?.text.match(/constructor\(/g)?.length, 1);
  });

  for (const [key, code] of wrongKeys)
    it(`name ${key} in the message for ${code}`, () => {
      assert.match(errorsOf(code), new RegExp(`'${key}' (?:is missing|does not exist)`));
      assert.doesNotMatch(errorsOf(code), /\bplan\b/);
    });

  for (const [key, code] of wrongValues)
    it(`name ${key} on a terminal for ${code}`, () =>
      assert.match(
        ts.formatDiagnosticsWithColorAndContext(diagnosticsOf(code), host),
        new RegExp(`The expected type comes from property '${key}'`),
      ));

  for (const [key, code] of nestedValues)
    it(`underline ${key} in ${code}`, () =>
      assert.deepEqual(
        diagnosticsOf(code).map(({ file, start = 0, length = 0 }) => file!.text.slice(start, start + length)),
        [key],
      ));

  it("accept inputs at any depth, and plain settings", () => assert.equal(errorsOf(correct[0]!), ""));

  it("accept settings in a const, and extended settings of a stack", () =>
    assert.equal(errorsOf(correct[1]!), ""));

  for (const [type, values] of Object.entries(unions))
    it(`have exactly the valid values in ${type}`, () =>
      assert.equal(errorsOf(everyMember(type, values)), ""));

  /** Returns the keys that the matching files declare, without their errors' names. */
  function keysIn(pattern: RegExp): (ts.PropertySignature | ts.PropertyDeclaration)[] {
    const keys: ReturnType<typeof keysIn> = [];
    const visit = (node: ts.Node): void => {
      if (
        ts.isPropertySignature(node) ||
        (ts.isPropertyDeclaration(node) && !node.initializer && !ts.isPrivateIdentifier(node.name))
      )
        keys.push(node);
      node.forEachChild(visit);
    };
    program.getTypeChecker();
    program
      .getSourceFiles()
      .filter(({ fileName }) => pattern.test(fileName))
      .forEach(visit);
    assert.ok(keys.length > 100);
    return keys;
  }

  it("describe every key, output and field of a report", () => {
    const keys = keysIn(
      /components\/(?:settings\/|cluster\.)|library\/(?:matrix-settings|(?:lasting-|started-)?cluster\.|drill)|report-types/,
    );
    assert.deepEqual(
      keys.filter((key) => ts.getJSDocCommentsAndTags(key).length === 0).map((key) => key.getText()),
      [],
    );
  });

  it("give the default of every optional setting and option, or say when it is needed", () => {
    const keys = keysIn(
      /components\/settings\/|library\/(?:matrix-settings|(?:lasting-)?cluster\.|drill|progress)/,
    ).filter(
      (key) =>
        key.questionToken !== undefined &&
        !/@default|Required|Give this|instead of/.test(key.getFullText()) &&
        !/Give (?:exactly one|either)/.test(key.parent.getFullText()),
    );
    assert.deepEqual(
      keys.map((key) => key.getText()),
      [],
    );
  });
});
