import assert from "node:assert/strict";
import { readClusterFile } from "../../../components/program/cluster-spec";
import { loadAnyFile, loadStackConfig } from "../../../core/config/files/load";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { assertRefused, KEY, refusals, stackFile } from "./problems";
import { useScratch } from "../../helpers/scratch";

const three = '{ mesos: "1.11.0", masters: { count: 3 } }';
const project = (entry: string, head = "name: shop"): string =>
  `${head}\nruntime: nodejs\nconfig:\n  ${entry}\n`;
const salt = "encryptionsalt: v1:abc\n";

describe("a cluster in the config of Pulumi.yaml", () => {
  const scratch = useScratch();

  const load = (projectText: string, stackText = salt, name = "Pulumi.dev.yaml"): ClusterSpec => {
    scratch.file("Pulumi.yaml", projectText);
    const found = loadAnyFile(scratch.file(name, stackText));
    return found.kind === "Cluster" ? found.cluster : assert.fail("expected a cluster");
  };

  it("belongs to a stack that has none of its own", () => {
    for (const stack of [salt, "", "config:\n  shop:cluster: blue\n"]) {
      const { name, masters } = load(project(`${KEY}: { value: ${three} }`), stack);
      assert.deepEqual([name, masters.count], ["dev", 3]);
    }
    const file = scratch.at("Pulumi.dev.yaml");
    assert.equal(loadStackConfig({ file, projectKey: KEY, name: "dev" }).masters.count, 3);
    assert.equal(readClusterFile(file).masters.count, 3);
  });

  it("is read in every form that Pulumi accepts", () => {
    for (const text of [
      project(`${KEY}: '{"mesos": "1.11.0", "masters": {"count": 3}}'`),
      project(`${KEY}: { default: ${three} }`, "name: mesos-matrix"),
      project(`cluster: { value: ${three} }`, "name: mesos-matrix"),
    ])
      assert.equal(load(text).masters.count, 3, text);
  });

  it("is replaced as a whole by the stack's own", () => {
    const { masters } = load(project(`${KEY}: { value: ${three} }`), stackFile('mesos: "1.9.0"'));
    assert.deepEqual([masters.version, masters.count], ["1.9.0", 1]);
  });

  it("belongs only to the stacks in the project's stackConfigDir", () => {
    const text = project(`${KEY}: { value: ${three} }`, "name: shop\nstackConfigDir: stacks");
    assert.equal(load(text, salt, "stacks/Pulumi.dev.yaml").masters.count, 3);
    assert.equal(refusals(() => load(text), "config: missing")[0]?.kind, "missing");
  });

  it("can be checked without a stack's file", () => {
    const text = project(`${KEY}: { value: ${three} }`);
    assert.equal(load(text, text, "Pulumi.yaml").masters.count, 3);
  });

  it("has its problems reported at their lines in Pulumi.yaml", () => {
    for (const [entry, expected] of [
      [
        '{ value: { mesos: "1.11.0", masters: { count: «2 } } }',
        { path: "mesos-matrix:cluster.value.masters.count", kind: "incompatible", message: /2/, remedy: /3/ },
      ],
      [
        '{ value: { mesos: "1.11.0", flags: { acls: «{ secure: x } } } }',
        {
          path: "mesos-matrix:cluster.value.flags.acls",
          kind: "invalid",
          message: /decrypts only/,
          remedy: /secret: \{ env/,
        },
      ],
    ] as const)
      assertRefused(load, project(`${KEY}: ${entry}`), expected);
    const [problem] = refusals(
      () => load(project(`${KEY}: ${three}`)),
      "mesos-matrix:cluster.value: invalid",
    );
    assert.equal(problem?.place.file, scratch.at("Pulumi.yaml"));
    assert.match(problem.cure, /value:/);
  });

  it("does not hide a misspelt key in the stack's file", () => {
    const read = (stack: string): ClusterSpec => load(project(`${KEY}: { value: ${three} }`), stack);
    assertRefused(read, `config:\n  «mesos-matrix:clutser: ${three}\n`, {
      path: "mesos-matrix:clutser",
      kind: "unknown-key",
    });
  });
});
