import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import Ajv2020, { type ValidateFunction } from "ajv/dist/2020";
import { parse } from "yaml";
import { fileJsonSchema } from "../../../core/config/files/json-schema";
import { clusterFile, matrixFile } from "./problems";
import { packageRoot } from "../../../core/system/paths";

const kinds = ["cluster", "matrix"] as const;

const validators: Partial<Record<(typeof kinds)[number], ValidateFunction>> = {};

/** Validates a file against the JSON Schema, as an editor would. */
const faults = (kind: (typeof kinds)[number], text: string): string[] => {
  const validate = (validators[kind] ??= new Ajv2020({ allErrors: true, strict: false }).compile(
    fileJsonSchema(kind),
  ));
  validate(parse(text));
  return (validate.errors ?? []).map(({ instancePath, message }) => `${instancePath} ${message ?? ""}`);
};

describe("the JSON Schema for config files", () => {
  for (const kind of kinds) {
    it(`is up to date in schema/${kind}.json (run "npm run schema" if not)`, () => {
      const shipped = readFileSync(join(packageRoot, "schema", `${kind}.json`), "utf8");
      assert.equal(shipped, `${JSON.stringify(fileJsonSchema(kind), null, 2)}\n`);
    });
  }

  it("accepts every example file", () => {
    const examples = readdirSync(join(packageRoot, "examples"), { recursive: true, encoding: "utf8" }).filter(
      // Skip Pulumi's and Compose's files, because they do not follow this project's schema.
      (name) => name.endsWith(".yaml") && !/\/(?:Pulumi|Pulumi\.dev|compose)\.yaml$/.test(name),
    );
    assert.ok(examples.length >= 3);
    for (const name of examples) {
      const text = readFileSync(join(packageRoot, "examples", name), "utf8");
      const [, kind] =
        /^# yaml-language-server: \$schema=(?:\.\.\/)+schema\/(cluster|matrix)\.json$/m.exec(text) ?? [];
      assert.ok(kind === "cluster" || kind === "matrix", name);
      assert.deepEqual(faults(kind, text), [], name);
    }
  });

  it("accepts both the short and the long form of a setting", () => {
    for (const keys of [
      'mesos: "1.8.0-rc3"',
      'mesos: { version: master, image: { custom: { repository: my/mesos, tag: "{version}" } } }',
      'mesos: "1.7.1"\nflags: { quiet: true, zk_session_timeout: 2secs, acls: { file: a.json } }',
      'mesos: "1.7.1"\nagents: [{ count: 2, attributes: { rack: a }, env: { A: { secret: { env: B } } } }]',
      'mesos: "1.7.1"\nmarathon: "1.8.222"\nmesosDns: { version: "0.6.0" }\nloadBalancer: { image: haproxy }',
    ]) {
      assert.deepEqual(faults("cluster", clusterFile(keys)), [], keys);
    }
    const axes = 'axes: { mesos: ">=1.4 latest-patch", zookeeper: ["3.8"] }\ntest: { command: [npm, test] }';
    assert.deepEqual(faults("matrix", matrixFile("mesos: { image: simulator }", axes)), []);
  });

  it("accepts a new version and a new flag if the file brings an image", () => {
    const build = '{ version: "1.12.0-rc1", image: { archive: rc.tar } }';
    const flags = "masters: { flags: { brand_new: 1 } }";
    const axes = (value: string): string => `axes: { mesos: ["1.11.0", ${value}] }\ntest: { command: [a] }`;
    assert.deepEqual(faults("cluster", clusterFile(`mesos: ${build}\n${flags}`)), []);
    assert.deepEqual(faults("matrix", matrixFile(flags, axes(build))), []);
    assert.notDeepEqual(faults("matrix", matrixFile(flags, axes('"1.8.1"'))), []);
    assert.notDeepEqual(faults("cluster", clusterFile(`mesos: ${build.replace("-rc1", "-x")}`)), []);
  });

  it("rejects unknown keys and invalid values", () => {
    const wrong: readonly [keys: string, at: RegExp][] = [
      ["mesos: 1.10", /\/cluster\/mesos must be/],
      ['mesos: "1.99.0"', /\/cluster\/mesos must be equal to one of/],
      ['mesos: "1.7.1"\nmasterz: {}', /must NOT have additional properties/],
      ['mesos: "1.7.1"\nmasters: { count: 6 }', /\/cluster\/masters\/count must be <= 5/],
      ['mesos: "1.7.1"\nagents: [{ count: 251 }]', /\/cluster\/agents\/0\/count must be <= 250/],
      ['mesos: "1.7.1"\nagents: []', /\/cluster\/agents must NOT have fewer than 1/],
      ['mesos: "1.7.1"\nflags: { isolator: x }', /\/cluster\/flags property name must be valid/],
      ['mesos: "1.7.1"\nmasters: { flags: { isolation: x } }', /\/cluster\/masters\/flags property name/],
      ['mesos: "1.7.1"\nallow: [agents-ignored]', /\/cluster\/allow\/0 must be equal to one of/],
      ['mesos: "1.7.1"\ntimings: quick', /\/cluster\/timings must be equal to one of/],
      ['mesos: "1.7.1"\nreadyTimeout: 90', /\/cluster\/readyTimeout must be string/],
      ['mesos: "1.7.1"\nreadyTimeout: 90 seconds', /\/cluster\/readyTimeout must match pattern/],
      ['mesos: { version: "1.7.1", image: mesospere }', /\/cluster\/mesos\/image must be equal to one of/],
      ['mesos: "1.7.1"\nzookeeper: "4.0"', /\/cluster\/zookeeper must match pattern/],
    ];
    for (const [keys, at] of wrong) {
      const found = faults("cluster", clusterFile(keys));
      assert.ok(
        found.some((fault) => at.test(fault)),
        `${keys}: ${found.join("; ")}`,
      );
    }
    assert.ok(
      faults("matrix", clusterFile('mesos: "1.7.1"')).some((fault) =>
        fault.startsWith("/kind must be equal"),
      ),
    );
    assert.ok(
      faults("matrix", matrixFile('mesos: "1.7.1"', "axes: { timings: [fast] }")).some((f) =>
        f.includes("'test'"),
      ),
    );
  });
});
