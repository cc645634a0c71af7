import assert from "node:assert/strict";
import { keySubject } from "../../../automation/explain/key-topic";
import { matrixFileSchema } from "../../../core/config/files/file-schema";
import { parseMatrix } from "../../../core/config/matrix/matrix";
import { valueAt } from "../../../core/base/json";
import { keysIn } from "../../helpers/docs/key-tables";

/** A spec leaves these open, and a later step or another program applies the default. */
const appliedLater = /\.(?:knownHosts|dockerfile|containerizers|zookeeper\.version|drill\.container)$/;

const mounts = [{ source: "/tmp", target: "/shared" }];

/** Returns a matrix that has the mapping of the given key, but leaves out the key itself. */
function matrixFor(path: string): object {
  const ssh = { kind: "ssh", hosts: [{ address: "192.0.2.10" }] };
  const gcp = { kind: "gcp", region: "europe-west1", disk: {} };
  const cluster = {
    zookeeper: {},
    masters: { mounts, ...(path.includes("drill.") && { count: 3 }) },
    agents: [{ mounts }],
    marathon: { version: "1.8.222" },
    apps: [{ id: "/web", cmd: "./serve" }],
    mesosDns: { version: "0.6.0" },
    loadBalancer: {},
    ...(path.includes("target.") && { target: /knownHosts|prepare|firewall/.test(path) ? ssh : gcp }),
  };
  const drill = { name: "leader-dies", ...(path.includes("when.") && { when: { call: "ACCEPT" } }) };
  const test = {
    command: ["true"],
    ...(/test\.(?:image|mounts)/.test(path) && { image: { build: {} }, mounts }),
    ...(path.includes("drill.") && { drill }),
    ...(path.includes("upgrade.") && { upgrade: { to: "1.11.0" } }),
  };
  return { apiVersion: "mesos-matrix/v1", kind: "Matrix", cluster, axes: { mesos: ["1.10.0"] }, test };
}

const specOf = (matrix: unknown): unknown => parseMatrix(JSON.stringify(matrix), "matrix.yaml");

describe("the default that a schema documents", () => {
  it("reaches `explain` through the JSON Schema", () => {
    assert.deepEqual(keySubject.find("timings")?.facts.slice(0, 2), [
      { label: "value", text: "default or fast" },
      { label: "default", text: '"default"' },
    ]);
  });

  for (const { path, doc } of keysIn(matrixFileSchema)) {
    // The keys below `runOn` are those of `target`.
    if (doc.default === undefined || appliedLater.test(path) || path.startsWith("runOn.")) continue;
    it(`has the same effect as leaving out ${path}`, () => {
      const steps = path.split(/\.|(?=\[)/).map((step) => (step === "[]" ? 0 : step));
      const written: unknown = JSON.parse(JSON.stringify(matrixFor(path)));
      Object.assign(valueAt(written, steps.slice(0, -1)) as object, { [steps.at(-1)!]: doc.default });
      assert.deepEqual(specOf(written), specOf(matrixFor(path)));
    });
  }
});
