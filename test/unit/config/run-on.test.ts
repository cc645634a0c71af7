import assert from "node:assert/strict";
import { plannedRun, plannedRunText } from "../../../automation/runs/selection/dry-run";
import { poolFor } from "../../../automation/runs/machines/capacity";
import { chooseCells } from "../../../automation/runs/selection/selection";
import { capacityOfMachines } from "../../../core/checks/capacity";
import { parseMatrix } from "../../../core/config/matrix/matrix";
import { machinesOf, parseOnOption } from "../../../core/config/targets/run-on";
import { sizeOfMachineType } from "../../../automation/runs/machines/machine-types";
import { onOptionFor } from "../../../core/hosts/machines/connect";
import type { SshTarget } from "../../../core/model/spec/spec";
import { stateDir } from "../../../core/system/paths";
import { Scratch } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { compareMatrices } from "../../../automation/preview/matrix";
import { command } from "../cli/command-line";
import { refusalOf } from "./problems";

const ssh = { kind: "ssh", hosts: ["lab1", "lab2"] };
const gcp = { kind: "gcp", region: "europe-west1" };
const versions = [
  "1.5.2",
  "1.5.3",
  "1.6.1",
  "1.6.2",
  "1.7.1",
  "1.7.2",
  "1.7.3",
  "1.8.0",
  "1.8.1",
  "1.9.0",
  "1.10.0",
  "1.11.0",
];
const text = (runOn: unknown, change: Parameters<typeof matrixFile>[0] = {}): string =>
  JSON.stringify({ ...JSON.parse(matrixFile({ command: ["true"], ...change })), runOn });
const matrix = (...args: Parameters<typeof text>) => parseMatrix(text(...args), "m.yaml");

describe("runOn", () => {
  it("gives way to --on", () => {
    const addresses = (on?: string) => {
      const machines = machinesOf(matrix(ssh), parseOnOption(on));
      return machines?.kind === "ssh" ? machines.hosts.map(({ login }) => login.address) : machines?.kind;
    };
    assert.deepEqual(
      [undefined, "local", "a, jane@b:2222,", "{ kind: gcp, region: europe-west1 }"].map(addresses),
      [["lab1", "lab2"], undefined, ["a", "b"], "gcp"],
    );
  });

  it("is advised with a machine's login, but without the files that end with the run", () => {
    const plain = {
      address: "a",
      port: 2222,
      user: "jane",
      identity: undefined,
      hostKey: undefined,
      knownHosts: undefined,
    };
    const hostKey = "ssh-ed25519 AAAA";
    const own = { identity: "/keys/jane's", knownHosts: "/keys/hosts" };
    const copies = { identity: `${stateDir()}/keys/a`, knownHosts: `${stateDir()}/known_hosts/a` };
    const advised = (files: object, pool?: string) =>
      onOptionFor({ name: "a", login: { ...plain, ...files }, pool });
    const read = (option: string) => parseOnOption(option) as SshTarget;

    assert.equal(advised({}), "jane@a:2222");
    assert.deepEqual(read(advised(own)).hosts[0]?.login, { ...plain, ...own });
    assert.deepEqual(read(advised({ ...copies, hostKey })).hosts[0]?.login, { ...plain, hostKey });
    assert.equal(read(advised(copies, "pool")).hostsFrom, "pool");
  });

  for (const [on, mistake, message] of [
    ["gcp", "--on: invalid", /gcp.*\n.*region/],
    ["", "--on: invalid", /ssh.*hosts/],
    ["a,a", "--on: hosts[1]: invalid", /same address/],
    ["-oProxyCommand=x", "--on: hosts[0]: invalid", /--on: hosts\[0\]/],
    ["{ kind: ssh, host: a }", "--on: host: unknown-key", /\n.*hosts/],
    ["{ kind: local, subnet: 10.99.0.0/16 }", "--on: subnet: invalid", /cluster\.target/],
  ] as const)
    it(`refuses --on "${on}"`, () =>
      assert.match(
        refusalOf(() => parseOnOption(on), mistake),
        message,
      ));

  it("reports a mistake at its place in the file", () =>
    assert.match(
      refusalOf(() => matrix({ kind: "ssh", hosts: ["a", "a"] }), "runOn.hosts[1]: invalid"),
      /m\.yaml:1:\d+: runOn\.hosts\[1\]/,
    ));

  for (const [what, change, mistake, remedy] of [
    ["a cluster that spans hosts", { cluster: { target: ssh } }, "cluster.target: invalid", /remove/],
    ["libmesos on this machine", { cluster: { libmesos: true } }, "cluster.libmesos: invalid", /test\.image/],
    [
      "a test that tasks call back",
      { command: ["serve", "${MESOS_MATRIX_HOST_IP}"] },
      "test: invalid",
      /test\.image/,
    ],
  ] as const)
    it(`refuses ${what}, except with --on local`, () => {
      assert.match(
        refusalOf(() => machinesOf(matrix(ssh, change), undefined), mistake),
        remedy,
      );
      assert.equal(machinesOf(matrix(ssh, change), parseOnOption("local")), undefined);
    });

  it("is in the preview of a matrix if it changes", () => {
    const { cells } = compareMatrices(matrix({ ...gcp, count: 2 }), matrix({ ...gcp, count: 20 }));
    assert.deepEqual(cells[0]?.why, ["runOn.count 2 -> 20"]);
  });

  it("accepts libmesos in test.image", () =>
    assert.ok(
      machinesOf(matrix(ssh, { cluster: { libmesos: true }, test: { image: "maven:3" } }), undefined),
    ));

  it("is the remedy when check refuses libmesos on a cluster that spans hosts", async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", text(undefined, { cluster: { libmesos: true, target: ssh } }));
    const { code, stderr } = await command("check", file);
    assert.match(`${code} ${stderr}`, /^2 .*cluster\.libmesos.*runOn/s);
  });
});

describe("how many cells other machines run", () => {
  const marathon = { versions, cluster: { marathon: "1.7.216" } };

  it("is one for each processor, as far as the memory allows", () => {
    const clusters = matrix(ssh, marathon).cells.map(({ cluster }) => cluster);
    const slots = (cpus: number, memory: number): number =>
      capacityOfMachines([{ cpus, memory }], clusters).slots;
    assert.deepEqual([slots(2, 8192), slots(16, 4096), slots(4, 512)], [2, 3, 1]);
  });

  for (const [what, more, concurrency, gigabytes, count] of [
    ["all cells", {}, "auto", 64, 6],
    ["--concurrency", {}, 3, 64, 2],
    ["what this machine's memory can drive", {}, "auto", 3, 2],
    ["the machines' type", { machineType: "n2-standard-8" }, "auto", 64, 2],
    ["the usual limit", { machineType: "e2-medium" }, "auto", 64, 8],
    ["count", { count: 5 }, 2, 64, 5],
  ] as const)
    it(`lets ${what} decide the number of Google's machines`, () => {
      const spec = matrix({ ...gcp, ...more }, { versions });
      assert.equal(spec.runOn?.kind, "gcp");
      const demand = {
        cells: chooseCells(spec, {}).cells,
        test: spec.test,
        concurrency,
        memory: gigabytes * 2 ** 30,
      };
      assert.equal(poolFor(spec.runOn, demand).target.count, count);
    });

  it("is in a dry run, with the machines and how long they can bill", async () => {
    const shown = plannedRunText(
      await plannedRun(matrix({ ...gcp, ttl: "2h" }, { versions }), { concurrency: 2 }),
    );
    assert.match(
      shown,
      /12 cells, 2 at once[^]*e2-standard-2 +2 processors and 8 GB, for 2 cells at once\nGoogle bills 1 .* 2 h/,
    );
  });

  it("follows the pool and not this machine, if the cells span hosts", async () => {
    const spanning = matrix(undefined, {
      versions,
      cluster: { ...marathon.cluster, target: { ...gcp, machineType: "e2-highcpu-4" } },
    });
    const slots = async (concurrency: number | "auto"): Promise<number> =>
      (await plannedRun(spanning, { concurrency })).slots;
    assert.deepEqual([await slots("auto"), await slots(12)], [3, 3]);
  });

  it("is estimated from the name of a machine type", () =>
    assert.deepEqual(["e2-highmem-4", "n2-custom-6-20480", "e2-medium"].map(sizeOfMachineType), [
      { cpus: 4, memory: 26624 },
      { cpus: 6, memory: 20480 },
      { cpus: 1, memory: 3840 },
    ]));
});
