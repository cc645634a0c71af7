import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import type { DoctorFinding } from "../../automation/doctor/finding";
import type { RunReport } from "../../automation/report/run-report";
import { useScratch } from "../helpers/scratch";
import { OwnEngine } from "../lab/own-engine";
import { finish } from "../lab/run";
import { needsRoot } from "../helpers/needs";
import { clusterText, objectsOfRun, patient, reportOf, root, Scratch } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { ownCertificate } from "../unit/own-certificates";

const mesosMatrix = path.join(root, "bin", "mesos-matrix");

function cellFile(report: RunReport, file: string): string {
  return readFileSync(path.join(report.out, report.cells[0]?.name ?? "", file), "utf8");
}

needsRoot("create network namespaces").describe("a Docker engine on an unreachable network", () => {
  it("can be used through a relay by a CI job that has access only to the Docker socket", async () => {
    using scratch = new Scratch();
    const script = `set -e
      "${process.execPath}" "${root}/examples/node-framework/main.js"
      dig +short +notcp +tries=1 -p "\${MESOS_MATRIX_DNS#*:}" "@\${MESOS_MATRIX_DNS%:*}" leader.mesos
      curl -sS --noproxy "" --proxy "$MESOS_MATRIX_PROXY" http://master-1:5050/version
      exit 7`;
    const cluster = { masters: { flags: patient }, mesosDns: { version: "0.6.0", image: "go" } };
    const file = scratch.file(
      "m.yaml",
      matrixFile({ versions: ["1.7.3"], command: ["sh", "-c", script], cluster }),
    );
    const job = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
    const { code, stdout, stderr } = await finish(
      [...job, mesosMatrix, "run", file, "--out", scratch.path, "--json"],
      {
        seconds: 240,
      },
    );
    assert.equal(code, 5, stderr + stdout);
    const report = reportOf(stdout);
    const log = cellFile(report, "test.log");
    assert.match(report.cells[0]?.reason ?? "", /exit code 7/, log);
    assert.equal(report.cells[0]?.reached, true);
    assert.match(log, /^2 tasks finished\n[\d.]+\.21\n.*"version":"1\.7\.3"/m);
    assert.match(cellFile(report, "state/master-1.json"), /TASK_FINISHED/);
    assert.match(cellFile(report, "zookeeper.txt"), /^\/mesos\/json\.info_/m);
    assert.deepEqual(await objectsOfRun(report.run), []);
  });

  describe("a run on Docker-in-Docker with TLS and no shared file system", () => {
    const scratch = useScratch("suite");
    let engine: OwnEngine;

    /**
     * Runs a shell script in a simulated CI job. The job is connected to the Docker engine only by a network
     * link, so the engine cannot see the job's /mnt.
     */
    const inJob = (script: string) =>
      engine.run(
        ["ip", "netns", "exec", "job", "sh", "-ec", `mount -t tmpfs tmpfs /mnt; cd /mnt; ${script}`],
        {
          env: {
            DOCKER_HOST: "tcp://198.18.0.1:2376",
            DOCKER_TLS_VERIFY: "1",
            DOCKER_CERT_PATH: scratch.path,
          },
        },
      );

    before(async () => {
      // One self-signed certificate serves as the CA, server and client certificate.
      const { key, cert } = await ownCertificate(scratch.path, "198.18.0.1");
      // The Docker client expects these names.
      const ca = scratch.file("ca.pem", readFileSync(cert, "utf8"));
      scratch.file("cert.pem", readFileSync(cert, "utf8"));
      scratch.file("key.pem", readFileSync(key, "utf8"));
      engine = await OwnEngine.start({
        flags: [
          "--host=tcp://0.0.0.0:2376",
          "--tlsverify",
          `--tlscacert=${ca}`,
          `--tlscert=${cert}`,
          `--tlskey=${key}`,
        ],
      });
      const link = await engine.run([
        ...["sh", "-ec"],
        `ip netns add job; ip link add job type veth peer name eth0 netns job
         ip addr add 198.18.0.1/30 dev job; ip link set job up
         ip -n job addr add 198.18.0.2/30 dev eth0; ip -n job link set eth0 up; ip -n job link set lo up`,
      ]);
      assert.equal(link.code, 0, link.stderr);
    });

    after(() => engine[Symbol.asyncDispose]());

    it("copies the project into the test container and copies the results back", async () => {
      const script = `set -e
        ./check.sh && cat /data/settings.txt && test ! -e runs/*/report.json
        exec 3<>"/dev/tcp/\${MESOS_MATRIX_MASTER%:*}/5050"
        echo "master $MESOS_MATRIX_MASTER"; grep -c masters "$MESOS_MATRIX_CLUSTER_FILE"
        echo '<testsuite name="inside"><testcase name="passes"/></testsuite>' >"$MESOS_MATRIX_OUT/result.xml"`;
      const mounts = [{ source: "/mnt/one.txt", target: "/data/settings.txt" }];
      const test = { image: "mesos-matrix/debian:bookworm", junit: "result.xml", mounts };
      const file = scratch.file("m.yaml", matrixFile({ command: ["bash", "-c", script], test }));
      const { code, stdout, stderr } = await inJob(`
        echo mounted >one.txt; mkdir project; cd project
        printf '#!/bin/sh\\necho project\\n' >a.sh; chmod +x a.sh; ln a.sh b.sh; ln -s b.sh check.sh
        trap 'cat runs/*/*/test.log >&2' EXIT
        "${mesosMatrix}" run "${file}" --out runs --json`);
      assert.equal(code, 0, stderr + stdout);
      assert.match(stderr, /^project\nmounted\nmaster [\d.]+\.21:5050\n1$/m);
      assert.equal(reportOf(stdout).cells[0]?.tests?.total, 1);
      assert.equal((await engine.run(["docker", "ps", "--all", "--quiet"])).stdout, "");
    });

    it("fails early if the Docker engine cannot see a mounted folder", async () => {
      const cluster = { mesos: "1.11.0", agents: [{ mounts: [{ source: "/mnt/jars", target: "/jars" }] }] };
      const file = scratch.file("c.yaml", clusterText(cluster));
      const { code, stderr } = await inJob(`mkdir jars; "${mesosMatrix}" up "${file}"`);
      assert.equal(code, 3, stderr);
      assert.match(stderr, /the Docker engine runs elsewhere and cannot see \/mnt\/jars\n/);
      assert.doesNotMatch(stderr, /containers|\n +at /);
    });

    const doctor = async (rule: string): Promise<{ code: number; finding: DoctorFinding | undefined }> => {
      await engine.run(["sh", "-c", `iptables -F INPUT; iptables -F OUTPUT; iptables -A ${rule} -j DROP`]);
      const { code, stdout } = await engine.cli(["doctor", "--json"]);
      const left = await engine.run(["sh", "-c", "docker ps -a; docker network ls; docker image ls"]);
      assert.doesNotMatch(left.stdout, /doctor/);
      const stacks = path.join(engine.folder, "state", "mesos-matrix", "stacks");
      mkdirSync(stacks, { recursive: true });
      assert.deepEqual(
        readdirSync(stacks).filter((name) => name.startsWith("doctor")),
        [],
      );
      return {
        code,
        finding: (JSON.parse(stdout) as DoctorFinding[]).find(({ check }) => check === "container-addresses"),
      };
    };

    it('falls back to a relay in the "doctor" check if a firewall blocks traffic to containers', async () => {
      const { code, finding } = await doctor("OUTPUT -o br-+");
      assert.deepEqual([code, finding?.level], [0, "warn"]);
      assert.match(finding?.what ?? "", /through a relay/);
    });

    it('fails the "doctor" check if a firewall drops responses from containers', async () => {
      const { code, finding } = await doctor("INPUT -i br-+");
      assert.deepEqual([code, finding?.level], [3, "block"]);
      assert.match(finding?.why ?? "", /did not answer.*\nallow [\d.]+\/20 in your firewall/);
    });
  });
});
