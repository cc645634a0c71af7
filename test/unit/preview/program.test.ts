import assert from "node:assert/strict";
import * as path from "node:path";
import type { PreviewOptions, Stack } from "@pulumi/pulumi/automation";
import { annotationLines } from "../../../automation/preview/formats/github-annotations";
import { markdownPreview } from "../../../automation/preview/formats/markdown";
import { textPreview } from "../../../automation/preview/formats/text";
import { combine } from "../../../automation/preview/program-changes";
import { pulumiSteps } from "../../../automation/preview/pulumi";
import { previewExitCode } from "../../../automation/preview/report";
import { clusterType } from "../../../core/model/logical-names";
import { appText, configText, Repository } from "./repository";

const config = "infra/mesos/Pulumi.dev.yaml";
const cluster = { apps: [{ file: "web.json" }] };

function monorepo(): Repository {
  return new Repository({
    ".gitignore": "node_modules\n",
    "README.md": "shop",
    "scheduler/main.py": "",
    "infra/package.json": '{ "workspaces": ["mesos"] }',
    "infra/any.lock": "1",
    "infra/mesos/Pulumi.yaml": "name: shop\nruntime: nodejs\nmain: ../../program/index.ts\n",
    [config]: configText("stack", cluster),
    "infra/mesos/Pulumi.prod.yaml": configText("stack", {}),
    "infra/mesos/web.json": appText(32),
    "program/index.ts":
      'import "../shared/sizes.js";\nimport "@shop/racks/eu";\nread(`../../zones/${zone}.json`);',
    "shared/sizes.ts": "require('./deep');",
    "shared/deep/index.js": "",
    "shared/unused.ts": "",
    "zones/a.json": "{}",
    "libs/racks/package.json": '{ "name": "@shop/racks" }',
    "libs/racks/eu.js": "",
  }).commit();
}

describe("a comparison of a stack's configs", () => {
  it("says first, in every format, that the program has changed", async () => {
    using repository = monorepo();
    repository.write("program/index.ts", "// three masters");
    const report = await repository.preview(config);
    for (const output of [textPreview(report), markdownPreview(report), annotationLines(report)]) {
      assert.match(output.split("\n")[0] ?? "", /the program('s files)? changed/);
      assert.match(output, /program\/index\.ts/);
      assert.doesNotMatch(output, /no change/);
    }
    assert.match(JSON.stringify(report), /^\{"changedProgram":\["program\/index\.ts"\]/);
    assert.equal(previewExitCode(report, true), 10);

    repository.write(config, configText("stack", { ...cluster, agents: [{ resources: "cpus:2;mem:512" }] }));
    const both = await repository.preview(config);
    assert.match(
      textPreview(both),
      /^.*: 1 change; it may delete data; more may be lost\n.*the program's files changed/,
    );
    assert.equal(previewExitCode(both, true), 11);
  });

  it("compares the cluster that a stack gets from Pulumi.yaml", async () => {
    const project = (count: number): string =>
      `name: shop\nruntime: nodejs\nconfig:\n  mesos-matrix:cluster:\n    value: { mesos: "1.11.0", agents: [{ count: ${count} }] }\n`;
    using repository = new Repository({
      "Pulumi.yaml": project(2),
      "Pulumi.dev.yaml": "encryptionsalt: a\n",
    }).commit();
    assert.match(textPreview(await repository.preview("Pulumi.dev.yaml")), /no change/);
    repository.write("Pulumi.yaml", project(1));
    const report = await repository.preview("Pulumi.dev.yaml");
    assert.match(textPreview(report), /agent-2/);
    assert.match(JSON.stringify(report), /"changedProgram":\["Pulumi\.yaml"\]/);
  });

  it("says that an upgrade to 1.11 may recreate an agent whose credential is in a variable", async () => {
    const text = (version: string): string =>
      configText("stack", {
        mesos: { version, image: "apache" },
        marathon: undefined,
        agents: [{ env: { MESOS_CREDENTIAL: { secret: { env: "LOGIN" } } } }],
      });
    using repository = new Repository({ "Pulumi.dev.yaml": text("1.10.0") }).commit();
    repository.write("Pulumi.dev.yaml", text("1.11.0"));
    assert.match(
      textPreview(await repository.preview("Pulumi.dev.yaml")),
      /MESOS_CREDENTIAL: if mesos-matrix 0\.8/,
    );
  });

  it("finds the program's files through its folder, its main, its imports and its packages", async () => {
    using repository = monorepo();
    const edited = ["infra/any.lock", "infra/mesos/untracked.ts", "libs/racks/eu.js", "shared/deep/index.js"];
    for (const name of edited) repository.write(name, "2");
    repository.remove("zones/a.json");
    assert.deepEqual((await repository.preview(config)).changedProgram, [...edited, "zones/a.json"]);
  });

  it("ignores other stacks, unrelated and ignored files, and what it compares itself", async () => {
    using repository = monorepo();
    const names = ["README.md", "scheduler/main.py", "shared/unused.ts", "infra/mesos/node_modules/a.js"];
    for (const name of [...names, "infra/mesos/Pulumi.prod.yaml"]) repository.write(name, "2");
    assert.match(textPreview(await repository.preview(config)), /: no change$/m);
    repository.write("infra/mesos/web.json", appText(64));
    assert.match(textPreview(await repository.preview(config)), /: 1 change; it replaces an app's tasks\n/);
  });

  it("counts the config's other keys, which only the program reads", async () => {
    using repository = monorepo();
    repository.write(config, configText("stack", cluster).replace('"config": {', '$& "shop:agents": 5,'));
    assert.deepEqual((await repository.preview(config)).changedProgram, [`other keys of ${config}`]);
  });

  it("notices a deleted program, and a new one", async () => {
    using repository = monorepo();
    repository.remove("infra/mesos/Pulumi.yaml");
    const changed = async (): Promise<unknown> =>
      (await repository.preview("Pulumi.dev.yaml", "HEAD", "infra/mesos")).changedProgram;
    assert.deepEqual(await changed(), ["Pulumi.yaml"]);
    repository.commit().write("infra/mesos/Pulumi.yml", "name: shop\nruntime: nodejs\n");
    assert.deepEqual(await changed(), ["Pulumi.yml"]);
  });

  it("compares the program with that of another checkout", async () => {
    using repository = monorepo();
    const other = path.join(repository.scratch, "base");
    repository.git("clone", "--quiet", ".", other);
    repository.write("shared/sizes.ts", "2");
    const report = await repository.preview(config, path.join(other, config));
    assert.deepEqual(report.changedProgram, ["shared/sizes.ts"]);
  });
});

describe("the files that count as a stack's program", () => {
  const stack = "Pulumi.dev.yaml";
  const start = 'const { Cluster, readStackSettings } = require("mesos-matrix");\n';
  const others = ["README.md", "matrix.yaml", "my sizes.json", "test.js", "test.sh"];

  /** Edits files, and returns those that count. */
  async function counted(
    code: string,
    files: Readonly<Record<string, string>> = {},
    edited = others,
  ): Promise<unknown> {
    using repository = new Repository({
      "Pulumi.yaml": "name: shop\nruntime: { name: nodejs }\n",
      "package.json": '{ "main": "index.js", "scripts": { "test": "./test.sh" } }',
      "package-lock.json": "{}",
      "tsconfig.json": '{ "include": ["."] }',
      "index.js": start + code,
      [stack]: configText("stack", {}),
      ...Object.fromEntries(others.map((name) => [name, ""])),
      ...files,
    }).commit();
    for (const name of edited) repository.write(name, "{ }");
    return (await repository.preview(stack)).changedProgram ?? [];
  }

  it("are only those that it names, if it spells out every path", async () => {
    assert.deepEqual(await counted('new Cluster("mesos", readStackSettings()); // not a README'), []);
    for (const code of [
      'new Cluster("mesos", { apps: [{ file: "my sizes.json" }] });',
      'const fs = require("node:fs");\nfs.readFileSync(path.join(__dirname, "my sizes.json"), "utf8");',
      'require("./my sizes");',
    ])
      assert.deepEqual(await counted(code), ["my sizes.json"], code);
  });

  it("include its manifest, lockfile and compiler settings", async () => {
    const packaging = [".npmrc", "package-lock.json", "package.json", "tsconfig.json"];
    assert.deepEqual(await counted("", {}, packaging), packaging);
  });

  it("include a file that the stack's config names for it", async () => {
    const config = configText("stack", {}).replace('"config": {', '$& "shop:app": "my sizes.json",');
    assert.deepEqual(await counted('config.require("app");', { [stack]: config }), ["my sizes.json"]);
  });

  const open: Record<string, readonly [string, Record<string, string>?]> = {
    "computes a path": ["new Cluster('m', { apps: [{ file: `${name}.json` }] });"],
    "concatenates a path": ['new Cluster("m", { apps: [{ file: name + ".json" }] });'],
    "loads a computed module": ["require(name);"],
    "reads a file by a variable": ['const fs = require("fs");\nfs.readFileSync(name);'],
    "renames a function of fs": ['import { readdirSync as all } from "node:fs";\nall(here);'],
    "passes on its own folder": ["build({ context: __dirname });"],
    "imports a package that may read files": ['import "dotenv/config" // without a semicolon'],
    "does so in a file that it imports": ['require("./lib");', { "lib.js": 'require("glob");' }],
    "imports a file that git lacks": ['require("./generated");'],
    "is built first": ["", { "package.json": '{ "main": "dist/index.js" }' }],
    "is not written for Node": ["", { "Pulumi.yaml": "name: shop\nruntime: python\n" }],
  };
  for (const [title, [code, files]] of Object.entries(open))
    it(`are all in its folder if it ${title}`, async () => {
      assert.deepEqual(await counted(code, files), others);
    });
});

describe("a preview of a program whose cluster has unknown inputs", () => {
  const urnOf = (types: string, name: string): string => `urn:pulumi:dev::shop::${types}::${name}`;
  const step = (op: string, urn: string, parent = ""): object => {
    const type = urn.split("::")[2]?.split("$").at(-1);
    return { op, urn, type, old: { urn, parent } };
  };
  const stepsOf = (name: string, op: string): object[] => {
    const top = urnOf(clusterType, name);
    const master = urnOf(`${clusterType}$mesos:cluster:Master`, `${name}-1a/m`);
    const container = `${clusterType}$mesos:cluster:Master$docker:index/container:Container`;
    return [
      step(op, top),
      step("delete", master, top),
      step("delete", urnOf(container, `${name}-1a/master-1`), master),
    ];
  };

  it("reports it as unknown, and still reports a cluster that is removed", async () => {
    const preview = ({ onEvent }: PreviewOptions): void => {
      for (const metadata of [...stepsOf("waiting", "update"), ...stepsOf("gone", "delete")])
        onEvent?.({ resourcePreEvent: { metadata } } as never);
    };
    const options = { refresh: false, signal: new AbortController().signal };
    const { cluster, doubts } = combine(
      [],
      await pulumiSteps({ preview } as unknown as Stack, options),
      false,
    );
    assert.deepEqual(cluster.unknown, ["waiting"]);
    assert.match(doubts.join("\n"), /^the cluster waiting is unknown until the update[^\n]*$/);
    assert.deepEqual(
      cluster.changes.map(({ subject, reasons }) => [subject, reasons[0]?.what]),
      [["gone-1a", "the cluster is removed or renamed"]],
    );
  });
});
