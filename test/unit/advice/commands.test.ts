import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import ts from "typescript";
import { readyText } from "../../../automation/cli/cluster/ready-text";
import { exampleOf } from "../../../automation/cli/help";
import { program } from "../../../automation/cli/program";
import type { Endpoints } from "../../../automation/clusters/access/endpoints";
import { advise, asTyped, verbs } from "../../../core/base/advice";
import { recreateRemedy } from "../../../core/checks/stopped-nodes";
import { advisedCluster } from "../../../core/inventory/advised-cluster";
import { changeRecord, recordCluster } from "../../../core/records/cluster-record";
import { recordProgramPlace } from "../../../core/records/program-record";
import { planCluster } from "../../../core/plan/cluster";
import type { PreparedCluster } from "../../../core/model/cluster-change";
import { forThisShell, rethrowForThisShell } from "../../../core/system/invocation";
import { packageRoot, stateDir } from "../../../core/system/paths";
import { badCommands, usageError } from "../../helpers/advice";
import { Scratch } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { clusterSpec, planInputs } from "../fixtures";

/** Calls `visit` for each node of the product's sources, and descends while it returns true. */
function eachNode(visit: (node: ts.Node, file: string) => boolean): void {
  const files = ["core", "components", "automation", "legacy"]
    .flatMap((folder) =>
      readdirSync(path.join(packageRoot, folder), { recursive: true, encoding: "utf8" }).map((file) =>
        path.posix.join(folder, file),
      ),
    )
    .filter((file) => /\.[jt]s$/.test(file) && !/\.generated\.|^core\/base\/advice/.test(file));
  for (const file of files) {
    const text = readFileSync(path.join(packageRoot, file), "utf8");
    if (!/mesos-matrix|pulumi |advise\(/.test(text)) continue;
    const descend = (node: ts.Node): void => {
      if (visit(node, file)) ts.forEachChild(node, descend);
    };
    descend(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
  }
}

/** The descriptions of keys and fields are reference text, which names commands without recommending them. */
function isReference(node: ts.Node): boolean {
  if (ts.isPropertyAssignment(node)) return ts.isIdentifier(node.name) && node.name.text === "about";
  return (
    ts.isCallExpression(node) &&
    ts.isPropertyAccessExpression(node.expression) &&
    node.expression.name.text === "describe"
  );
}

/** The other strings that look like a command. A `$` stands for an interpolated value. */
const notAdvice = [
  // Names and titles.
  "automation/report/formats/reply.ts: mesos-matrix $",
  "automation/report/run-report.ts: mesos-matrix run report",
  "core/config/files/json-schema.ts: mesos-matrix $ file",
  "core/gcp/stamp.ts: mesos-matrix $",
  "core/security/authority.ts: mesos-matrix $",
  // What has happened.
  "core/ssh/stored-login.ts: pulumi stack export failed",
  "core/pulumi/failure.ts: pulumi $ was killed by $",
  "core/pulumi/failure.ts: pulumi $ failed$",
  // Help texts. A test below parses the examples.
  "automation/cli/help.ts",
  "automation/cli/program.ts: where Pulumi keeps stacks",
];

const pulumiVerbs = "up|destroy|preview|refresh|cancel|stack|state|config|plugin|login|install";
const commandLine = new RegExp(
  `(?<![\\w/.@-])(?:mesos-matrix (?:(?:${verbs.join("|")})\\b|\\$)|pulumi (?:(?:${pulumiVerbs})\\b|\\$))`,
);

function textOf(node: ts.Node): string | undefined {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (!ts.isTemplateExpression(node)) return undefined;
  return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join("$");
}

/** The arguments that an expression can stand for. Any computed one is a name. Undefined if their number is unknown. */
function argumentsOf(node: ts.Expression): string[] | undefined {
  if (ts.isStringLiteralLike(node)) return [node.text];
  if (ts.isArrayLiteralExpression(node)) return node.elements.flatMap((one) => argumentsOf(one) ?? []);
  if (!ts.isSpreadElement(node)) return ["name"];
  let list = node.expression;
  while (ts.isParenthesizedExpression(list)) list = list.expression;
  if (!ts.isConditionalExpression(list)) return undefined;
  return [list.whenTrue, list.whenFalse].flatMap((one) => argumentsOf(one) ?? []);
}

describe("the commands in our sources", () => {
  const handWritten: string[] = [];
  const calls: { file: string; args: (string[] | undefined)[] }[] = [];

  before(() => {
    eachNode((node, file) => {
      const text = textOf(node);
      if (text !== undefined && commandLine.test(text)) handWritten.push(`${file}: ${text}`);
      if (ts.isCallExpression(node) && ts.isIdentifier(node.expression) && node.expression.text === "advise")
        calls.push({ file, args: node.arguments.map(argumentsOf) });
      return !isReference(node);
    });
  });

  it("are all built by advise", () => {
    assert.deepEqual(
      handWritten.filter((text) => !notAdvice.some((one) => text.startsWith(one))),
      [],
    );
    assert.deepEqual(
      notAdvice.filter((one) => !handWritten.some((text) => text.startsWith(one))),
      [],
    );
  });

  it("all parse", async () => {
    assert.ok(calls.length > 100, `only ${calls.length} calls were found`);
    const bad: string[] = [];
    for (const { file, args } of calls) {
      const known = args.flatMap((one) => one ?? []);
      // A computed verb repeats what the user has typed. `up --refresh` becomes Pulumi's.
      if (["pulumi", "name"].includes(known[0] ?? "") || known.join(" ") === "up name --refresh") continue;
      // Only a few words name a schema.
      const error = await usageError(known[0] === "schema" ? known.with(1, "matrix") : known);
      const mayBeInList = args.includes(undefined) && error?.code.startsWith("commander.missing") === true;
      if (error !== undefined && !mayBeInList) bad.push(`${file}: ${known.join(" ")}: ${error.message}`);
      // The parser cannot know this, because --stack may replace the file.
      if (known.join(" ") === "preview") bad.push(`${file}: preview needs a file`);
    }
    assert.deepEqual(bad, []);
  });

  it("include an example of each command that parses", async () => {
    const names = program(() => Promise.resolve()).commands.map((command) => command.name());
    assert.deepEqual(names, verbs);
    for (const name of names) {
      const example = exampleOf(name).replace(/^eval "\$\((.*)\)"$/, "$1");
      assert.deepEqual(await badCommands(`example: ${example}`, "/nowhere"), []);
    }
  });
});

describe("the advice about a cluster", () => {
  let scratch: Scratch;
  let variables: Disposable;
  beforeEach(() => {
    scratch = new Scratch();
    variables = withEnv({ XDG_STATE_HOME: scratch.path, PULUMI_BACKEND_URL: "file:///stacks" });
  });
  afterEach(() => {
    variables[Symbol.dispose]();
    scratch[Symbol.dispose]();
  });

  const here = { folder: process.cwd(), stack: "dev", backend: "file:///stacks" };
  const record = (owner?: string): void => {
    const spec = { ...clusterSpec(), name: "c" };
    const plan = planCluster(spec, planInputs());
    recordCluster({ spec, plan, ownership: { run: "r", cell: "c", owner } } as PreparedCluster);
  };
  const removal = (): string => advise("down", advisedCluster("c"));
  const ready = (): string => {
    const leader = { key: "master-1", address: "10.0.0.2:5050", published: "127.0.0.1:5050" };
    const endpoints = { cluster: "c", kind: "real", mesos: "1.11.0", leader, masters: [], agents: [] };
    return readyText({ ...endpoints, zookeeper: "zk://10.0.0.3:2181/mesos" } as unknown as Endpoints);
  };

  it("has only commands that a program's cluster accepts, once it is ready", async () => {
    recordProgramPlace("c", here);
    assert.deepEqual(await badCommands(ready(), stateDir()), []);
    assert.match(ready(), /^to remove: +pulumi destroy --stack dev$/m);
  });

  it("is reported by the tests' check if the cluster refuses it, or if it does not parse", async () => {
    recordProgramPlace("c", here);
    const output =
      "to remove: /a/bin/mesos-matrix down c\nsee mesos-matrix down c --without-state\nrun: mesos-matrix extend c\n";
    assert.deepEqual(await badCommands(output, stateDir()), [
      "mesos-matrix down c: the cluster belongs to a Pulumi program",
      "mesos-matrix extend c: error: required option '--ttl <time>' not specified",
    ]);
  });

  it("leads to a program's stack from another folder, another shell, and with the clone's Pulumi", () => {
    recordProgramPlace("c", { ...here, folder: "/my infra", backend: "s3://bucket" });
    assert.equal(removal(), "PULUMI_BACKEND_URL=s3://bucket pulumi destroy --stack dev --cwd '/my infra'");
    recordProgramPlace("c", { ...here, stack: "acme/shop/dev", backend: "https://api.pulumi.com" });
    assert.equal(removal(), "pulumi destroy --stack acme/shop/dev");
    recordProgramPlace("c", { ...here, usesLauncher: true });
    assert.match(removal(), /^\S*bin\/pulumi destroy --stack dev$/);
  });

  it("names our own commands for a cluster of the CLI, even if a program once had its name", () => {
    recordProgramPlace("c", here);
    record();
    assert.equal(removal(), "mesos-matrix down c");
    assert.match(recreateRemedy("c"), /^run mesos-matrix up again/);
  });

  it("names the cluster's backend if this shell selects another one", () => {
    record();
    using _other = withEnv({ PULUMI_BACKEND_URL: "s3://other" });
    assert.equal(removal(), "mesos-matrix down c --backend file:///stacks");
  });

  it("does not name up for the cluster of a cell, which has no file of its own", () => {
    record("a process");
    assert.equal(recreateRemedy("c"), "run its test again; to remove this cluster: mesos-matrix down c");
    changeRecord("c", { given: { file: "c.yaml", image: undefined } });
    assert.match(recreateRemedy("c"), /^run mesos-matrix up again/);
  });
});

describe("a printed command", () => {
  it("has the user's name of the CLI, whichever command it is", () => {
    for (const verb of verbs)
      assert.equal(
        asTyped(`run mesos-matrix ${verb} x`, { cli: "npx mesos-matrix" }),
        `run npx mesos-matrix ${verb} x`,
      );
  });

  it("repeats --backend if it reads stacks", () => {
    const typed = (text: string): string => asTyped(text, { cli: "mesos-matrix", backend: "s3://b?a&b" });
    assert.equal(typed("mesos-matrix start c"), "mesos-matrix --backend 's3://b?a&b' start c");
    for (const text of ["mesos-matrix explain cell", "mesos-matrix run m.yaml --backend s3://b"])
      assert.equal(typed(text), text);
  });

  it("is adapted in the message and the stack of an error that a script gets", () => {
    using _shell = withEnv({ MESOS_MATRIX_TYPED: "bin/mesos-matrix" });
    assert.throws(() => rethrowForThisShell(new Error("see mesos-matrix ls")), {
      message: "see bin/mesos-matrix ls",
      stack: /^Error: see bin\/mesos-matrix ls\n/,
    });
  });

  it("names the launcher's path in a script or a program, unless it is on the PATH", () => {
    using scratch = new Scratch();
    const bin = path.join(scratch.path, "bin");
    mkdirSync(bin);
    using _shell = withEnv({ MESOS_MATRIX_TYPED: undefined, PATH: bin });
    assert.match(forThisShell("see mesos-matrix ls"), /^see \S*bin\/mesos-matrix ls$/);
    symlinkSync(path.join(packageRoot, "bin", "mesos-matrix"), path.join(bin, "mesos-matrix"));
    assert.equal(forThisShell("see mesos-matrix ls"), "see mesos-matrix ls");
  });
});
