import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import Ajv from "ajv/dist/2020";
import { namedPaths } from "../../../automation/cli/watch/named-paths";
import { clusterFrom, matrixFrom } from "../../../automation/library/spec-from-argument";
import { textPreview } from "../../../automation/preview/formats/text";
import { fingerprint } from "../../../automation/runs/results/cell-basics";
import { fileJsonSchema } from "../../../core/config/files/json-schema";
import { loadAnyFile, loadMatrixFile } from "../../../core/config/files/load";
import { matrixAt } from "../../../core/config/matrix/matrix-of-one-version";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { read } from "../../helpers/docs/pages";
import { root } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { Repository } from "../preview/repository";
import { cellSecrets } from "../../../core/system/secrets";
import { refusalOf } from "./problems";

const stackFile = "infra/Pulumi.dev.yaml";
const encrypted = read("test/fixtures/encrypted-stack.yaml");
const credentials = {
  secret: { value: '{"credentials":[{"principal":"ann","secret":"planted-Zq81xK2v"}]}' },
};
const stack = (cluster: string): string => `config:\n  mesos-matrix:cluster: ${cluster}\n`;
const matrix = (cluster = stackFile, axes: object = { mesos: ["1.9.0", "1.11.0"] }) => ({
  cluster,
  axes,
  test: { command: ["true"] },
});
const matrixText = (...args: Parameters<typeof matrix>): string =>
  JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Matrix", ...matrix(...args) });
const project = (config = encrypted, text = matrixText()): Repository =>
  new Repository({ [stackFile]: config, "m.yaml": text });
const passphrase = (text: string | undefined, file = "/nonexistent"): Disposable =>
  withEnv({ PULUMI_CONFIG_PASSPHRASE: text, PULUMI_CONFIG_PASSPHRASE_FILE: file });
const secretsOf = (spec: Pick<MatrixSpec, "cells"> | undefined): unknown =>
  spec?.cells.map(({ cluster }) => cluster.masters.flags.credentials);

describe("a matrix that names its cluster's file", () => {
  it("takes a stack's settings and secrets, but neither its name nor what an axis sets", () => {
    using files = project();
    using _ = passphrase("test-passphrase");
    const { cells } = loadMatrixFile(files.at("m.yaml"));
    assert.deepEqual(
      cells.map(({ cluster }) => [cluster.name, cluster.masters.version, cluster.agents[0]?.resources]),
      ["1.9.0", "1.11.0"].map((version) => ["m", version, "cpus:1;mem:256"]),
    );
    assert.deepEqual(secretsOf({ cells }), [credentials, credentials]);
  });

  it("has the secrets in a script and in bisect too", () => {
    using files = project();
    using _ = passphrase("test-passphrase");
    const settings = { ...matrix(files.at(stackFile)), axes: { mesos: ["1.11.0"] } };
    assert.deepEqual(secretsOf(matrixFrom("runMatrix", settings)), [credentials]);
    assert.deepEqual(clusterFrom("startCluster", files.at(stackFile)).masters.flags.credentials, credentials);
    assert.deepEqual(secretsOf(matrixAt(matrixText(), files.at("m.yaml"), "mesos", "1.8.1")), [credentials]);
  });

  it("lets an axis replace a secret", () => {
    const values = ["file:///a.json", "file:///b.json"];
    using files = project(encrypted, matrixText(stackFile, { "masters.flags.credentials": values }));
    using _ = passphrase("test-passphrase");
    assert.deepEqual(secretsOf(loadMatrixFile(files.at("m.yaml"))), values);
  });

  it("finds the passphrase in the file that bin/pulumi uses", () => {
    using files = project();
    using _ = passphrase(undefined, "");
    using _folder = withEnv({ XDG_CONFIG_HOME: files.scratch });
    const script = 'require("./core/launch/layout").passphraseFile';
    const file = execFileSync(process.execPath, ["-p", script], { cwd: root, encoding: "utf8" }).trim();
    mkdirSync(path.dirname(file));
    writeFileSync(file, "test-passphrase\n");
    assert.deepEqual(secretsOf(loadMatrixFile(files.at("m.yaml"))), [credentials, credentials]);
  });

  for (const [what, config, given, expected] of [
    ["no passphrase", encrypted, undefined, /missing[^]*PULUMI_CONFIG_PASSPHRASE/],
    ["another passphrase", encrypted, "wrong", /passphrase.*found/],
    ["a damaged value", encrypted.replace("secure: v1:", "secure: v1:AAAA"), "test-passphrase", /damaged/],
    ["another provider", `secretsprovider: awskms://key\n${encrypted}`, "test-passphrase", /secret: \{ env/],
  ] as const)
    it(`is refused with ${what}, at the secret's line`, () => {
      using files = project(config);
      using _ = passphrase(given);
      assert.match(
        refusalOf(
          () => loadMatrixFile(files.at("m.yaml")),
          "mesos-matrix:cluster.masters.flags.credentials: invalid",
        ),
        expected,
      );
      assert.match(
        refusalOf(
          () => loadMatrixFile(files.at("m.yaml")),
          "mesos-matrix:cluster.masters.flags.credentials: invalid",
        ),
        /Pulumi\.dev\.yaml:\d\d?:.*credentials/,
      );
    });

  it("is checked without the passphrase", () => {
    using files = project();
    using _ = passphrase(undefined);
    const found = loadAnyFile(files.at("m.yaml"));
    const hidden = { secret: { value: "[secret]" } };
    assert.deepEqual(found.kind === "Matrix" && secretsOf(found.matrix), [hidden, hidden]);
  });

  it("has fingerprints that do not depend on a secret's text", () => {
    using files = project();
    using _ = passphrase("test-passphrase");
    const checked = loadAnyFile(files.at("m.yaml"));
    const prints = ({ cells, test }: MatrixSpec): string[] => cells.map((cell) => fingerprint(cell, test));
    assert.deepEqual(
      checked.kind === "Matrix" && prints(checked.matrix),
      prints(loadMatrixFile(files.at("m.yaml"))),
    );
  });

  it("reports each mistake in the file that has it", () => {
    using files = project(
      stack("{ master: {} }"),
      matrixText(stackFile, { mesos: ["1.11.0"], timings: ["quick"] }),
    );
    assert.match(
      refusalOf(
        () => loadMatrixFile(files.at("m.yaml")),
        "axes.timings[0]: unknown-value",
        "mesos-matrix:cluster.master: unknown-key",
      ),
      /m\.yaml:1:.*quick[^]*Pulumi\.dev\.yaml:2:.*master/,
    );
  });

  it("takes a cluster file, but not a matrix", () => {
    using files = project(encrypted, matrixText("c.yaml"));
    files.write("c.yaml", "apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { masters: { count: 3 } }\n");
    assert.equal(loadMatrixFile(files.at("m.yaml")).cells[0]?.cluster.masters.count, 3);
    files.write("c.yaml", matrixText("c.yaml"));
    assert.match(
      refusalOf(() => loadMatrixFile(files.at("m.yaml")), ": invalid"),
      /c\.yaml.*one cluster/,
    );
  });

  it("looks for a path next to that file, and then next to the matrix", () => {
    using files = project(stack("{ masters: { flags: { acls: { file: a }, rate_limits: { file: b } } } }"));
    for (const name of ["infra/a", "a", "b"]) files.write(name, "{}");
    assert.deepEqual(loadMatrixFile(files.at("m.yaml")).cells[0]?.cluster.masters.flags, {
      acls: { file: files.at("infra/a") },
      rate_limits: { file: files.at("b") },
    });
  });

  it("has that file watched, also while it has a mistake", () => {
    for (const config of [encrypted, stack("{ master: {} }")]) {
      using files = project(config);
      assert.deepEqual(namedPaths(files.at("m.yaml"), files.top).inputs, [files.at(stackFile)]);
    }
  });

  it("keeps the paths that were watched before the mistake", () => {
    using files = project(stack("{ master: {} }"));
    const earlier = { inputs: ["/compose.yaml"], early: [], clusterWrites: ["/data"], testWrites: [] };
    assert.deepEqual(namedPaths(files.at("m.yaml"), files.top, earlier), {
      ...earlier,
      inputs: ["/compose.yaml", files.at(stackFile)],
    });
  });

  it("has the stack's passphrase hidden in a test's output, unless it is an ordinary word", () => {
    using files = project(stack("{}"));
    const { cells, test } = loadMatrixFile(files.at("m.yaml"));
    for (const [passphrase, expected] of [
      ["k7-Qx92-mesa", ["k7-Qx92-mesa"]],
      ["test", []],
    ] as const) {
      using _env = withEnv({ PULUMI_CONFIG_PASSPHRASE: passphrase });
      assert.deepEqual(cellSecrets(cells[0]!.cluster, test), expected);
    }
  });

  it("is previewed with each revision's own file, and the files next to it", async () => {
    const config = (count: number): string =>
      stack(`{ agents: [{ count: ${count} }], masters: { flags: { acls: { file: acls.json } } } }`);
    using files = project(config(1));
    files.write("infra/acls.json", "{}");
    assert.match(textPreview(await files.commit().preview("m.yaml")), /: no change/);
    files.write("infra/acls.json", '{ "permissive": true }');
    assert.match(textPreview(await files.preview("m.yaml")), /infra\/acls\.json/);
    files.commit().write(stackFile, config(2));
    assert.match(textPreview(await files.preview("m.yaml")), /agent/);
  });

  it("shows in a preview that a secret changed, without the passphrase", async () => {
    using files = project().commit();
    using _ = passphrase(undefined);
    assert.match(textPreview(await files.preview("m.yaml")), /: no change/);
    files.write(stackFile, encrypted.replace("secure: v1:", "secure: v1:AAAA"));
    const text = textPreview(await files.preview("m.yaml"));
    assert.match(text, /credentials/);
    assert.doesNotMatch(text, /v1:/);
  });

  it("is accepted by the JSON Schema, unlike a version in that place", () => {
    const isValid = new Ajv({ strict: false }).compile(fileJsonSchema("matrix"));
    assert.deepEqual(
      [stackFile, "1.11.0"].map((name) => isValid(JSON.parse(matrixText(name)))),
      [true, false],
    );
  });
});
