import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { prepareRemote } from "../../../core/hosts/prepare";
import { createTestContainer } from "../../../automation/runs/test/test-container";
import { buildContainers } from "../../../core/config/containers/containers";
import { loadClusterFile, loadMatrixFile } from "../../../core/config/files/load";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import { changesBetween } from "../../../core/update/changes/changes";
import { useFakeMachine } from "../fake/machine";
import { assertRefused, cluster, clusterFile, matrix, matrixFile, refusals } from "./problems";
import { agentGroup, clusterSpec, planInputs } from "../fixtures";
import { onHostsSpec } from "../state/fixtures";

const mesos = 'mesos: { version: "1.11.0", image: simulator }';

describe("host mount config", () => {
  const machine = useFakeMachine();
  let folder = "";
  let server: Server | undefined;
  before(() => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), "mesos-matrix-mounts-")));
    mkdirSync(join(folder, "shared"));
    symlinkSync("/", join(folder, "everything"));
    server = createServer().listen(join(folder, "some.sock"));
  });
  after(() => {
    server?.close();
    rmSync(folder, { recursive: true });
  });

  const load = (agentMounts: string): ClusterSpec => {
    const file = join(folder, "c.yaml");
    writeFileSync(file, clusterFile(`${mesos}\nagents: [{ mounts: [${agentMounts}] }]`));
    return loadClusterFile(file);
  };

  it("resolves source paths relative to the config file", () => {
    const spec = load(
      "{ source: shared, target: /shared }, { source: ./shared, target: /out, readOnly: false }",
    );
    const source = join(folder, "shared");
    const seen = planCluster(spec, planInputs()).containers.map(({ key, hostMounts }) => [key, hostMounts]);
    assert.deepEqual(Object.fromEntries(seen), {
      "zookeeper-1": [],
      "master-1": [],
      "agent-1": [
        { source, path: "/shared", readOnly: true },
        { source, path: "/out", readOnly: false },
      ],
    });
  });

  it("rejects a missing folder, the root folder and Docker's socket as mount sources", () => {
    const mounts = ["gone", "/", "everything", "/run", "some.sock"].map(
      (source, i) => `{ source: "${source}", target: /m${i} }`,
    );
    const found = refusals(
      () => load(mounts.join(", ")),
      "agents[0].mounts[0].source: invalid",
      "agents[0].mounts[1].source: invalid",
      "agents[0].mounts[2].source: invalid",
      "agents[0].mounts[3].source: invalid",
      "agents[0].mounts[4].source: invalid",
    );
    assert.deepEqual(
      found.map(({ path }) => path),
      [0, 1, 2, 3, 4].map((i) => `agents[0].mounts[${i}].source`),
    );
    const wanted = [
      /does not exist/,
      /whole machine/,
      /whole machine/,
      /Docker's socket/,
      /neither a folder/,
    ];
    for (const [i, message] of wanted.entries()) assert.match(found[i]?.message ?? "", message);
  });

  it("rejects malformed or conflicting mounts", () => {
    const file = (mounts: string): string => clusterFile(`${mesos}\nmasters:\n  mounts: ${mounts}`);
    assertRefused(cluster, file("[{ source: a, target: «/var/lib }]"), {
      path: "cluster.masters.mounts[0].target",
      kind: "invalid",
      message: /would hide \/var\/lib\/mesos/,
    });
    assertRefused(cluster, file("[{ source: a, target: «shared }]"), {
      path: "cluster.masters.mounts[0].target",
      kind: "invalid",
      message: /valid path/,
      remedy: /\/shared/,
    });
    assertRefused(cluster, file("[{ source: a, target: /a }, { source: b, target: «/a/ }]"), {
      path: "cluster.masters.mounts[1].target",
      kind: "invalid",
      message: /two folders/,
    });
    assertRefused(cluster, file('[«"a:/a:rw"]'), { path: "cluster.masters.mounts[0]", kind: "wrong-type" });
  });

  it("applies the same validation to mounts on remote hosts", async () => {
    machine.onHost = (_, command) => {
      const [, script, paths = ""] = /^sh -c (.*readlink.*done) sh (.*)/s.exec(command) ?? [];
      return script
        ? { stdout: execFileSync("sh", ["-c", script, "sh", ...paths.split(" ")], { encoding: "utf8" }) }
        : {};
    };
    const refused = async (change: Partial<ClusterSpec>): Promise<string[]> => {
      const spec = clusterSpec({ ...onHostsSpec([1, 2, 3]), ...change });
      const failure = await prepareRemote(spec, { onProgress: () => undefined, signal: undefined }).then(
        () => "",
        String,
      );
      return [...failure.matchAll(/(h\d) .*mounts: .*?(gone|everything|some\.sock)/g)].map(
        ([, host, name]) => `${host} ${name}`,
      );
    };
    const mounts = ["shared", "gone", "everything", "some.sock"].map((name) => ({
      source: join(folder, name),
      target: `/${name}`,
      readOnly: true,
    }));
    assert.deepEqual(
      await refused({ agents: [agentGroup({ mounts })] }),
      ["h2", "h3"].flatMap((host) => [`${host} gone`, `${host} everything`, `${host} some.sock`]),
    );
    const db = { image: "pg", volumes: [`${join(folder, "gone")}:/data`] };
    const containers = buildContainers({ db }, { version: "1.11.0", empty: [], secretAt: () => undefined });
    assert.deepEqual(await refused(containers), ["h2 gone"]);
  });

  it("allows mounts for the test only if it runs in a container (test.image)", async () => {
    const test = (image: string): string =>
      matrixFile(mesos, `axes: { masters.env.AXIS: [a] }\ntest: { command: [x], ${image}`);
    assertRefused(matrix, test("«mounts: [{ source: shared, target: /s }] }"), {
      path: "test.mounts",
      kind: "invalid",
      message: /runs/,
      remedy: /write image:/,
    });
    const file = join(folder, "m.yaml");
    writeFileSync(file, test('image: "node:26", mounts: [{ source: shared, target: /s }] }'));
    const { mounts = [] } = loadMatrixFile(file).test;
    const container = {
      ...{ plan: planCluster(clusterSpec(), planInputs()), image: "sha256:1", command: ["x"], env: {} },
      ...{ secret: [], folders: { source: "/a", out: "/b" }, mounts },
    };
    await createTestContainer(container, new AbortController().signal);
    assert.deepEqual(machine.changes.join(" ").match(/type=bind\S+/g), [
      "type=bind,source=/a,target=/a",
      "type=bind,source=/b,target=/b",
      `type=bind,source=${folder}/shared,target=/s,readonly`,
    ]);
  });

  it("gives a changed mount as the reason for replacing a container", () => {
    const plan = (target: string): ReturnType<typeof planCluster> =>
      planCluster(
        clusterSpec({ agents: [agentGroup({ mounts: [{ source: "/a", target, readOnly: true }] })] }),
        planInputs(),
      );
    assert.deepEqual(
      changesBetween(plan("/a"), plan("/b")).changes.flatMap(({ reasons }) => reasons.map(({ key }) => key)),
      ["agents[0].mounts"],
    );
  });
});
