import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { reportOf, type Running, start } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters, needsLab } from "../helpers/needs";
import { useScratch } from "../helpers/scratch";
import { until } from "../helpers/until";
import type { LabHost } from "../lab/host";
import type { Lab } from "../lab/lab";
import { clusterObjectsOn, distant, runOn, startMachines } from "../lab/machines";

type Hosts = Parameters<typeof runOn>[1];

needsLab.and(needsClusters(1)).describe("a machine whose engine fails", function () {
  this.timeout(600_000);
  let lab: Lab;
  const project = useScratch();

  beforeEach(async () => void (lab = await startMachines(2)));
  afterEach(() => lab[Symbol.asyncDispose]());

  const health = 'curl -sf -m 2 "http://$MESOS_MATRIX_MASTER/health"';
  const begin = (kind: "runOn" | "target", script = health, hosts: Hosts = lab.hosts): Running => {
    const machines = runOn(lab, hosts);
    const cluster = {
      readyTimeout: "1m",
      ...(kind === "target" && { target: { ...machines, user: "root" } }),
    };
    const text = matrixFile({ cluster, command: ["sh", "-c", script], test: { framework: false } });
    const on = kind === "runOn" ? ["--on", JSON.stringify(machines)] : [];
    return start(["bin/mesos-matrix", "run", project.file("matrix.yaml", text), "--json", ...on], {
      cwd: project.path,
      seconds: 500,
    });
  };
  /** Returns the run's messages. */
  const passesOn = async (machine: string, running: Running): Promise<string> => {
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 0, stderr);
    assert.deepEqual(
      reportOf(stdout).cells.map((cell) => [cell.verdict, cell.machine, cell.attempts]),
      [["passed", machine, []]],
      stderr,
    );
    return stderr;
  };
  const exists = (file: string): Promise<true> =>
    until(file, () => existsSync(project.at(file)) || undefined, 300);
  const fill = (host: LabHost, folder: string): Promise<string> =>
    host.must("sh", "-c", 'mount -t tmpfs -o size=8k tmpfs "$0"; cat /dev/zero >"$0/fill"; true', folder);
  /** Stops a daemon of a lab host as soon as that has created a node. The host sees no process but its own. */
  const freezeInCreation = (host: LabHost, daemon: string): Promise<string> =>
    host.must(
      ...["sh", "-c"],
      `docker events --filter event=create --filter label=mesos-matrix.node >/tmp/events 2>&1 &
      until [ -s /tmp/events ]; do sleep 0.05; done; kill -STOP $(pidof "$0")`,
      daemon,
    );

  it("is left out if its disk is full, and its second address is no second machine", async () => {
    await fill(lab.host(1), "/var/lib/docker/containers");
    using alias = await distant(lab.host(1), 0);
    const stderr = await passesOn(
      "lab2",
      begin("runOn", health, [lab.host(1), { ...alias, n: 3 }, lab.host(2)]),
    );
    assert.match(stderr, /^lab3 has the same Docker engine as lab1/m);
    assert.match(stderr, /^warning: the run goes on without lab1: .*no space left on device/m);
    assert.deepEqual(await clusterObjectsOn(lab.host(1)), []);
  });

  it("is left out of a target if its disk is full @soak", async () => {
    await fill(lab.host(1), "/var/lib/docker/containers");
    assert.match(await passesOn("lab2", begin("target")), /^warning: the run goes on without lab1: /m);
  });

  it("is left out if it runs containers, but cannot create a network @soak", async () => {
    await lab.host(1).must("sh", "-c", 'ln -sf /bin/false "$(readlink -f /usr/sbin/iptables)"');
    const stderr = await passesOn("lab2", begin("runOn"));
    assert.match(
      stderr,
      /^warning: the run goes on without lab1: it could not create a cluster that another/m,
    );
  });

  for (const [kind, tier] of [
    ["runOn", ""],
    ["target", " @soak"],
  ] as const) {
    it(`does not fail a version in a short outage, with ${kind}${tier}`, async () => {
      const script = `[ -e over ] && exec ${health}; touch begun; while ${health}; do sleep 0.2; done; touch over; exit 1`;
      const running = begin(kind, script, [lab.host(1)]);
      await exists("begun");
      lab.host(1).cable("down");
      await exists("over");
      await pause(3000);
      lab.host(1).cable("up");
      const stderr = await passesOn("lab1", running);
      assert.match(stderr, /: will start again, because lab1 did not answer for a while/);
      assert.deepEqual(await clusterObjectsOn(lab.host(1)), []);
    });

    for (const [daemon, why] of [
      ["dockerd", "did not answer for 30 s"],
      ["containerd", "hangs when it runs a container"],
    ] as const)
      it(`gives up its cell if ${daemon} freezes, with ${kind} @soak`, async () => {
        const running = begin(kind);
        await freezeInCreation(lab.host(1), daemon);
        const stderr = await passesOn("lab2", running);
        assert.ok(stderr.includes(`lab1 is lost: its Docker engine ${why}`), stderr);
        assert.match(stderr, /^lab1 may still have 1 cluster of this run$/m);
      });

    it(`does not keep one Ctrl-C from ending the run, with ${kind}${tier}`, async () => {
      const running = begin(kind);
      await freezeInCreation(lab.host(1), "dockerd");
      running.child.kill("SIGINT");
      const { code, stdout, stderr } = await running.ended;
      assert.deepEqual([code, reportOf(stdout).cells[0]?.verdict], [130, "interrupted"], stderr);
      assert.match(stderr, /^lab1 is lost: its Docker engine did not answer for 1\d s$/m);
      assert.match(stderr, /^lab1 may still have 1 cluster of this run$/m);
    });
  }
});
