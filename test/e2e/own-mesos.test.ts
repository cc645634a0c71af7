import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parseDocument } from "yaml";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { zookeeperImage } from "../../core/images/sources/zookeeper";
import { useScratch } from "../helpers/scratch";
import { finish } from "../lab/run";
import { composeProgram, withCompose, writeFiles } from "../helpers/compose-project";
import { cli, type Ended, quietOptions, reportOf, succeeds, uniqueName } from "../helpers/harness";
import { needsClusters } from "../helpers/needs";

const ownVersion = "1.7.3";

const composeFile = (mesos: string, zookeeper: string): string => `
services:
  zk:
    image: ${zookeeper}
    volumes: ["./zoo.cfg:/zoo.cfg:ro"]
    entrypoint: [sh, -c, "cp /zoo.cfg /conf && exec sh /opt/mesos-matrix/entrypoint.sh"]
  boss:
    image: ${mesos}
    command: mesos-master --zk=zk://zk:2181/itest --quorum=1 --work_dir=/tmp/m --authenticate_slaves --credentials=/logins
    volumes: ["./logins.json:/logins:ro"]
    networks: { default: { aliases: [mesos.test] } }
    depends_on: [zk]
  worker:
    image: ${mesos}
    command: mesos-agent --credential=file:///login
    volumes: ["./login.json:/login:ro"]
    environment:
      MESOS_MASTER: zk://zk:2181/itest
      MESOS_WORK_DIR: /tmp/a
      MESOS_RESOURCES: cpus:1;mem:256
      MESOS_ATTRIBUTES: rack:blue
    depends_on: [boss]
  scheduler:
    image: ${mesos}
    command: bash /scheduler.sh
    init: true
    volumes: ["./scheduler.sh:/scheduler.sh:ro"]
    environment: { MASTER: "mesos.test:5050" }
    links: ["zk:store", boss, worker]
`;

/** Runs one task, and writes down what it saw. It follows no redirect, so its address must be the leader's. */
const scheduler = String.raw`
scheme=http; [ -z "$MESOS_MATRIX_CA_FILE" ] || { scheme=https; export CURL_CA_BUNDLE=$MESOS_MATRIX_CA_FILE; }
call() { curl -fsSN -H 'Content-Type: application/json' "$scheme://$MASTER/api/v1/scheduler" "$@"; }
field() { until grep -soP "$1\K[\w.-]+" /tmp/events /tmp/headers -h | head -1 | grep .; do sleep 0.2; done; }
while sleep 0.2; do
  call -D /tmp/headers -d '{"type":"SUBSCRIBE","subscribe":{"framework_info":{"user":"root","name":"batch"}}}' >/tmp/events
done &
id() { echo "{\"value\":\"$(field "\"$1\":{\"value\":\"")\"}"; }
agent=$(id agent_id)
amount() { echo "{\"name\":\"$1\",\"type\":\"SCALAR\",\"scalar\":{\"value\":$2}}"; }
task='{"name":"t","task_id":{"value":"t"},"agent_id":'$agent',"command":{"value":"touch ran"},"resources":['$(amount cpus 0.1),$(amount mem 32)']}'
send() { call -H "Mesos-Stream-Id: $(field 'Mesos-Stream-Id: ')" -d "{\"framework_id\":$(id framework_id),$1}"; }
send '"type":"ACCEPT","accept":{"offer_ids":['$(id id)'],"operations":[{"type":"LAUNCH","launch":{"task_infos":['"$task"']}}]}'
until state=$(grep -oE 'TASK_(FINISHED|FAILED|ERROR|LOST)' /tmp/events); do
  uuid=$(grep -oP '"uuid":"[^"]+"' /tmp/events | tail -1)
  [ "$uuid" = "$last" ] || send '"type":"ACKNOWLEDGE","acknowledge":{"task_id":{"value":"t"},"agent_id":'"$agent,$uuid}"
  last=$uuid; sleep 0.2
done
exec 3<>/dev/tcp/store/2181; echo srvr >&3
echo "$state on master $(field '"version":"'), agent $(curl -fsS "$scheme://worker:5051/version" | grep -oP '"version":"\K[^"]+'),"\
  "rack $(field '"text":{"value":"'), $(grep -om1 Zookeeper <&3)" >/tmp/result
wait
`;

const awaitResult = "until grep -s . /tmp/result; do sleep 0.2; done";
const resultOn = (version: string): string =>
  `TASK_FINISHED on master ${version}, agent ${version}, rack blue, Zookeeper\n`;

needsClusters(2).describe("a framework's Compose file that starts its own Mesos", function () {
  this.timeout(900_000);
  const scratch = useScratch();
  const textOf = (name: string): string => readFileSync(scratch.at(name), "utf8");

  beforeEach(async () => {
    const mesos = await apacheImage(ownVersion, quietOptions);
    const zookeeper = await zookeeperImage({ version: undefined }, quietOptions);
    const login = { principal: "worker", secret: "kq7-of-the-agent" };
    writeFiles(scratch.path, {
      "itest/docker-compose.yml": composeFile(mesos.reference, zookeeper.reference),
      "itest/scheduler.sh": scheduler,
      "itest/zoo.cfg": "dataDir=/data\nclientPort=2181\nadmin.enableServer=false\n",
      "itest/login.json": JSON.stringify(login),
      "itest/logins.json": JSON.stringify({ credentials: [login] }),
      "test.sh": `docker exec "$MESOS_MATRIX_CLUSTER-scheduler" sh -c '${awaitResult}' > "$MESOS_MATRIX_MESOS_VERSION.txt"`,
    });
  });

  async function runAfterInit(versions: readonly string[], changes: Record<string, unknown>): Promise<Ended> {
    const options = { cwd: scratch.path, seconds: 800, env: withCompose() };
    await cli(["init", "matrix.yaml"], options);
    const matrix = parseDocument(textOf("matrix.yaml"));
    assert.equal(matrix.getIn(["cluster", "masters", "flags", "authenticate_agents"]), "true");
    const keys = {
      ...{ "axes.mesos": versions, "test.command": ["sh", "test.sh"], "test.timeout": "3m" },
      ...{ "cluster.mesos": { image: "apache" }, "cluster.readyTimeout": "5m", ...changes },
    };
    for (const [key, value] of Object.entries(keys)) matrix.setIn(key.split("."), value);
    return cli(["run", scratch.file("matrix.yaml", matrix.toString()), "--json"], options);
  }

  async function assertRunsOn(
    versions: readonly string[],
    changes: Record<string, unknown> = {},
  ): Promise<void> {
    const ran = await runAfterInit(versions, changes);
    assert.equal(ran.code, 0, ran.stdout + ran.stderr);
    for (const version of versions) assert.equal(textOf(`${version}.txt`), resultOn(version));
    assert.deepEqual(
      reportOf(ran.stdout).cells.map(({ agents }) => agents),
      versions.map((version) => [{ name: "agent-1", version, tasks: 1 }]),
    );
  }

  it("runs a task on that Mesos under docker compose up", async () => {
    const file = scratch.at("itest", "docker-compose.yml");
    const compose = [composeProgram(), "--file", file, "--project-name", uniqueName("own")];
    try {
      await succeeds(finish([...compose, "up", "--detach"], { seconds: 200 }));
      const seen = await finish([...compose, "exec", "-T", "scheduler", "sh", "-c", awaitResult], {
        seconds: 200,
      });
      assert.equal(seen.stdout, resultOn(ownVersion), seen.stderr);
    } finally {
      await finish([...compose, "down", "--volumes", "--timeout", "0"], { seconds: 200 });
    }
  });

  it("runs it on each cell's Mesos after init @long", () => assertRunsOn(["1.4.3", "1.11.0"]));

  it("does not pass as the cell's version if the file's own agent runs the task @long", async () => {
    const ran = await runAfterInit(["1.11.0"], {
      "cluster.containers.agents": [],
      // The scheduler gets no offer from an agent that is reserved for another role.
      "cluster.agents.0.resources": "cpus(other):1;mem(other):256",
    });
    assert.equal(ran.code, 5, ran.stdout + ran.stderr);
    assert.match(textOf("1.11.0.txt"), /^TASK_FINISHED on master 1\.11\.0, agent 1\.7\.3/);
    const [cell] = reportOf(ran.stdout).cells;
    assert.match(cell?.reason ?? "", /^1 of 1 task ran .* on Mesos 1\.7\.3 \(worker\)/);
    assert.deepEqual(cell?.agents, [
      { name: "agent-1", version: "1.11.0", tasks: 0 },
      { name: "worker", version: ownVersion, tasks: 1, foreign: true, otherVersion: true },
    ]);
  });

  it("reaches the leader of three masters, and an agent with Docker tasks @soak", () =>
    assertRunsOn(["1.11.0"], {
      "cluster.masters.count": 3,
      "cluster.agents.0.containerizers": "docker,mesos",
    }));

  it("finds the services' names in the nodes' certificates @soak", () =>
    assertRunsOn(["1.4.3"], { "cluster.tls": true }));

  it("works with both three masters and TLS @soak", () =>
    assertRunsOn(["1.11.0"], { "cluster.masters.count": 3, "cluster.tls": true }));
});
