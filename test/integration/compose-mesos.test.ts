// These tests run the real Compose, but start no container.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { keepingWithoutNames } from "../../core/update/keep/withheld-features";
import { planned } from "../../automation/cli/info/plan";
import { composeMesosRefusal } from "../../core/update/compose-mesos";
import { loadMatrixFile } from "../../core/config/files/load";
import { cgroupCrashFlags } from "../../core/mesos/services/zookeeper-java";
import { fourLetterWords } from "../../core/plan/containers/zookeeper";
import { ConfigError } from "../../core/validation/problem";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { buildNotes } from "../../core/change/notes";
import { withCompose, writeFiles } from "../helpers/compose-project";
import { cli, root } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { useScratch } from "../helpers/scratch";

const mesos = `networks: { default: { ipam: { config: [{ subnet: 192.0.2.0/24 }] } } }
services:
  zk: { image: zookeeper, networks: { default: { ipv4_address: 192.0.2.2 } } }
  master:
    image: team/mesos-master:1.5.0
    container_name: boss
    ports: ["15050:5050"]
    environment: { MESOS_ZK: "zk://zk:2181/itest" }
  slave: { image: team/base, command: "sh -c 'sleep 1; exec mesos-slave'", pid: host, hostname: localhost }
`;
const onHosts = { target: { kind: "ssh", hosts: ["192.0.2.1"] } };

describe("the Mesos in a Compose file", function () {
  this.timeout(120_000);
  const { PATH } = process.env;
  const scratch = useScratch();
  before(() => void Object.assign(process.env, withCompose()));
  after(() => void Object.assign(process.env, { PATH }));

  function load(compose: string, keys: object = {}, cluster: object = {}): ClusterSpec {
    scratch.file("compose.yaml", compose);
    const text = matrixFile({
      command: ["true"],
      cluster: { ...cluster, containers: { file: "compose.yaml", ...keys } },
    });
    return loadMatrixFile(scratch.file("matrix.yaml", text)).cells[0]?.cluster ?? assert.fail();
  }
  function problems(...args: Parameters<typeof load>): ConfigError["problems"] {
    try {
      load(...args);
    } catch (error) {
      if (error instanceof ConfigError) return error.problems;
      throw error;
    }
    return [];
  }
  const names = ({ containers = [] }: ClusterSpec): string[] => containers.map(({ name }) => name);
  const aliases = (spec: ClusterSpec): string[] =>
    planned(spec).containers.flatMap((one) => (one.aliases ? `${one.key}=${one.aliases.join()}` : []));

  it("is replaced by nodes with its names, unlike Kafka's ZooKeeper and a scheduler in a Mesos image", () => {
    const spec = load(`${mesos}
  kafka-zk: { image: zookeeper }
  app:
    image: team/mesos-slave
    command: wait-for mesos-master -- python app.py --master mesos-master
    environment: { MESOS_MASTER: "master:5050", MESOS_WORK_DIR: /w }
    links: ["zk:store", master]`);
    assert.deepEqual(names(spec), ["app", "kafka-zk"]);
    assert.deepEqual(aliases(spec), ["zookeeper-1=zk,store", "master-1=master,boss", "agent-1=slave"]);
    assert.deepEqual(buildNotes(spec).join().split("\n  "), [
      "containers: our nodes replace masters: [master], agents: [slave], zookeeper: [zk]",
      "kafka-zk stays a container; if Mesos uses it, list it under zookeeper",
      "the file's Mesos has another ZooKeeper path than /mesos; if an image or the test needs it, write zookeeper: { path: /itest } under cluster",
    ]);
  });

  it("does not include a helper, an agent that joins our masters, or a service with a command from the matrix file", () => {
    const compose = `${mesos}
  wait-for-mesos-master: { image: a }
  extra: { image: a, command: "mesos-agent --master=\${MESOS_MATRIX_ZK}" }
  app: { image: team/mesos-slave }`;
    assert.deepEqual(names(load(compose, { app: { command: "run" } })), [
      "app",
      "extra",
      "wait-for-mesos-master",
    ]);
  });

  it("does not include a framework whose image has a longer name, unless it has a master's settings", () => {
    const spec = load(`services:
  master: { image: jenkins-mesos-master, ports: ["8080"] }
  one: { image: centos-mesos-master, environment: { MESOS_ZK: "zk://zk:2181/mesos" } }
  two: { image: team/docker-mesos-slave }`);
    assert.deepEqual(spec.composeReview?.recognised, { masters: ["one"], agents: ["two"] });
  });

  it("keeps the addresses with the cluster's ZooKeeper path, and corrects others to it", () => {
    const app = `  app: { image: a, environment: { A: "zk://zk:2181/itest", B: "localhost:2181/itest", ZK_PATH: /itest } }`;
    const { composeReview } = load(mesos + app, {}, { zookeeper: { path: "/itest" } });
    assert.deepEqual(composeReview?.fixes, {
      app: { environment: { B: "${MESOS_MATRIX_ZK_SERVERS}/itest" } },
    });
    assert.equal(composeReview.notes, undefined);
  });

  it("copies no variable's value or default into a correction, even if the file has that word", () => {
    scratch.file(".env", "WORD=boss\n");
    const app = {
      image: "a",
      command: "run ${OTHER_WORD:-dev} localhost:5050",
      environment: { A: "http://u:${WORD}@localhost:5050", B: "${WORD} localhost:5050" },
    };
    const { warnings, fixes } = load(`${mesos}  app: ${JSON.stringify(app)}`).composeReview ?? {};
    assert.deepEqual([warnings?.length, fixes], [3, undefined]);
  });

  it("is pointed out if only its Dockerfiles show it", () => {
    writeFiles(scratch.path, {
      "a/Dockerfile": "FROM team/mesos-master:1\n",
      "b/Dockerfile": 'FROM debian\nCMD ["mesos-agent", "--work_dir=/w"]\n',
      "c/Dockerfile": 'FROM team/mesos-master:1\nENTRYPOINT ["java"]\n',
    });
    const spec = load("services: { a: { build: a }, b: { build: b }, c: { build: c } }");
    assert.match(buildNotes(spec).join(), /warning: .* write masters: \[a\], agents: \[b\] beside file/);
  });

  it("may be one container, whose other ports are not the master's", () => {
    const spec = load(
      'services: { mesos: { image: mesos-mini }, app: { image: a, command: "mesos:5051 mesos:8080" } }',
    );
    assert.deepEqual(spec.composeReview?.fixes, { app: { command: ["agent-1:5051", "mesos:8080"] } });
    assert.match(buildNotes(spec).join(), /mesos:8080 in command will lead nowhere/);
  });

  it("has the roles that the matrix file gives it, and its one master is the leader of three", () => {
    const keys = { masters: "box", zookeeper: [], master: { depends_on: ["box"] } };
    const spec = load(`${mesos}  box: { image: a }`, keys, { masters: { count: 3 } });
    assert.deepEqual(names(spec), ["my-master", "zk"]);
    assert.ok(aliases(spec).includes("leader.mesos=box"));
  });

  it("has check print the lines that correct each stale address, without a value from .env", async () => {
    const cases: Readonly<Record<string, readonly [string, (string | null)?]>> = {
      LOCAL: ["localhost:5050", "${MESOS_MATRIX_MASTER}"],
      PUBLISHED: ["http://127.0.0.1:15050/state", "${MESOS_MATRIX_SCHEME}://${MESOS_MATRIX_MASTER}/state"],
      UNSET: ["${NOT_SET_ANYWHERE}:5050", "${MESOS_MATRIX_MASTER}"],
      OTHER_PORT: ["slave:5061", "slave:5051"],
      OTHER_PATH: ["zk://zk:2181/itest", "${MESOS_MATRIX_ZK}"],
      FIXED: ["zk://192.0.2.2:2181/app", "zk://${MESOS_MATRIX_ZK_SERVERS}/app"],
      MESOS_HOST: ["localhost", "master"],
      MESOS_PORT: ["15050", "5050"],
      LIBPROCESS_IP: ["192.0.2.9", null],
      FINE: ["http://boss:5050 zk://zk/app localhost:8080 registry.example.com:5000/a 12:30"],
      PRIVATE: ["--password=${WORD} localhost:5050"],
    };
    const column = (i: number): object =>
      Object.fromEntries(
        Object.entries(cases).flatMap(([key, row]) => (i < row.length ? [[key, row[i]]] : [])),
      );
    const app = {
      image: "a",
      command: "run --zk localhost:2181",
      environment: column(0),
      volumes: ["./conf:/conf:ro"],
    };
    const compose = `${mesos}  app: ${JSON.stringify(app)}`;
    writeFiles(scratch.path, { ".env": "WORD=plum\n", "conf/app.ini": "master = localhost:5050\n" });
    load(compose, { app: { user: "me" } });
    const { stdout } = await cli(["check", "matrix.yaml"], { cwd: scratch.path });
    const lines = parse(stdout.split(/^to correct.*\n/m)[1] ?? "") as object;
    const command = ["run", "--zk", "${MESOS_MATRIX_ZK_SERVERS}"];
    assert.deepEqual(lines, { app: { user: "me", environment: column(1), command } });
    assert.doesNotMatch(stdout, /plum/);
    const corrected = load(compose, lines);
    assert.deepEqual(corrected.composeReview?.warnings, [
      "app: localhost:5050 in PRIVATE will lead nowhere; override PRIVATE in a second Compose file, listed under file, with ${MESOS_MATRIX_MASTER} for that address",
      "app: localhost:5050 in /conf/app.ini will lead nowhere; under its volumes, mount a copy that has master-1:5050",
    ]);
    const [server, ...others] = planned(corrected).containers;
    assert.equal(others.at(-1)?.argv.at(-1), `${server?.address ?? ""}:2181`);
    assert.equal(others.at(-1)?.env.LIBPROCESS_IP, others.at(-1)?.address);
  });

  it("needs a variable for the scheme with TLS, and for the whole address on ssh hosts", () => {
    const compose = `${mesos}  app: { image: a, environment: { URL: "http://master:5050" } }`;
    const secured = load(compose, {}, { tls: true });
    const remote = load(compose, {}, onHosts);
    const fix = (host: string): object => ({
      app: { environment: { URL: `\${MESOS_MATRIX_SCHEME}://${host}` } },
    });
    assert.deepEqual(secured.composeReview?.fixes, fix("master:5050"));
    assert.deepEqual(remote.composeReview?.fixes, fix("${MESOS_MATRIX_MASTER}"));
    assert.match(buildNotes(remote).join(), /names lead to our nodes only on this machine/);
  });

  it("gives one line that unsets all that we refuse in a service", () => {
    const compose = `${mesos}  app: { image: a, pid: host, network_mode: host, volumes: ["/var/run/docker.sock:/s", /data] }`;
    const found = problems(compose);
    assert.deepEqual(
      found.map(({ place }) => place.file),
      ["compose.yaml", "compose.yaml", "compose.yaml"],
    );
    const [app] =
      load(compose, parse(found[0]?.cure.split("containers: ")[1] ?? "") as object).containers ?? [];
    assert.deepEqual([app?.mounts, app?.volumes.length], [undefined, 1]);
  });

  it("says what a list in the matrix file replaces", () => {
    const compose = "services: { app: { image: a, ports: [80, 81], depends_on: [db] }, db: { image: a } }";
    const spec = load(compose, { cache: { image: "a" }, app: { ports: [81], depends_on: ["cache"] } });
    assert.match(buildNotes(spec).join(), /ports replaces .* drops 80\n.*depends_on replaces .* drops db$/);
  });

  it("copies a relative folder to a host, also if it has the same path in the container", () => {
    writeFiles(scratch.path, { "conf/a": "" });
    const compose = `services: { app: { image: a, volumes: ["./conf:${scratch.path}/conf", "/srv:/srv"] } }`;
    const [app] = load(compose, {}, onHosts).containers ?? [];
    assert.deepEqual([app?.copies?.length, app?.mounts?.[0]?.source], [1, "/srv"]);
  });

  it("changes no container of a matrix file of 459712c7 that lists services", () => {
    const folder = path.join(root, "test/fixtures/stored/459712c7/services");
    const { cluster } = loadMatrixFile(path.join(folder, "matrix.yaml")).cells[0] ?? assert.fail();
    // That release had fewer four-letter words and JVM flags, and no log rotation.
    const stored = readFileSync(path.join(folder, "containers.json"), "utf8")
      .replace("srvr,ruok,mntr", fourLetterWords.join(","))
      .replace("maxNotificationInterval=1000", `$& ${cgroupCrashFlags}`);
    const released: unknown = JSON.parse(stored);
    const containers = planned(cluster).containers.map((one) => ({ ...one, logging: undefined }));
    assert.deepEqual(JSON.parse(JSON.stringify(containers)), released);
  });

  it("is not to be found in a ZooKeeper that stays a container", () => {
    const spec = load(`${mesos}  app: { image: a, command: "zk://zk:2181/itest zk://zk:2181/app" }`, {
      zookeeper: [],
    });
    assert.deepEqual(spec.composeReview?.fixes, {
      app: { command: ["${MESOS_MATRIX_ZK}", "zk://zk:2181/app"] },
    });
  });

  it("has a version whose variable init and check report, until the containers follow the cluster's", async () => {
    scratch.file(".env", "RELEASE=1.5.2\nREGISTRY=team\n");
    const compose = (version: string): string => `services:
  master: { image: "\${REGISTRY}/mesos-master:\${RELEASE}" }
  app: { build: { context: ., args: { LIBMESOS: "${version}" } } }
  db: { image: "\${REGISTRY}/db:1.5.2" }`;
    scratch.file("compose.yaml", compose("${RELEASE}"));
    const warning =
      /RELEASE does not follow the cluster's version of Mesos in app \(build\); .* write (\S+) there/;
    const { stderr } = await cli(["init", "first-matrix.yaml"], { cwd: scratch.path });
    const [, remedy = ""] = warning.exec(stderr) ?? assert.fail(stderr);
    assert.match(buildNotes(load(compose("${RELEASE}"))).join(), warning);
    const following = load(compose(remedy));
    assert.equal(following.composeReview?.warnings, undefined);
    assert.doesNotMatch(JSON.stringify(following.containers?.[0]?.image), /1\.5\.2/);
    const overridden = load(compose("${RELEASE}"), { app: { build: { args: { LIBMESOS: "{version}" } } } });
    assert.equal(overridden.composeReview?.warnings, undefined);
  });

  it("never includes the service that init makes the test, which may be in a profile", async () => {
    scratch.file("compose.yaml", `${mesos}  tests: { image: team/mesos-master, profiles: [ci] }`);
    await cli(["init", "matrix.yaml"], { cwd: scratch.path });
    const { cluster } = loadMatrixFile(scratch.at("matrix.yaml")).cells[0] ?? assert.fail();
    assert.deepEqual(names(cluster), ["tests"]);
  });

  it("gives a new cluster the names that the listed services use, but replaces no running node for them", () => {
    const spec = load(`${mesos}  app: { image: a, command: "run master:5050" }`, { services: ["app"] });
    assert.deepEqual(aliases(keepingWithoutNames(spec, planned(spec))), ["master-1=master"]);
    assert.deepEqual(aliases(keepingWithoutNames(spec, planned({ ...spec, nodeNames: [] }))), []);
  });

  it("is not taken out of a running cluster until the user writes its roles", () => {
    const file = "services: { master: { image: team/mesos-master }, app: { image: a } }";
    const kept = load(file, { masters: [] });
    const recognised = load(file, {});
    assert.match(
      composeMesosRefusal(recognised, planned(kept)) ?? "",
      /nothing changed: .*\nto replace it, .* masters: \[master\]\nto keep it, .* masters: \[\]$/,
    );
    for (const spec of [kept, load(file, { masters: ["master"] })])
      assert.equal(composeMesosRefusal(spec, planned(kept)), undefined);
    assert.equal(composeMesosRefusal(recognised, planned(recognised)), undefined);
  });

  it("gives init its settings, also in format 1 and from a subfolder", async () => {
    writeFiles(scratch.path, {
      "dev/docker-compose.yml": `\uFEFFzk: { image: zookeeper, net: host }
master: { image: a, command: "mesos-master --zk=zk://localhost:2181/mesos --roles=batch --credentials=/baked --authenticate" }
slave1: { extends: { file: base/agent.yml, service: agent } }
slave2: { extends: { file: base/agent.yml, service: agent } }
app: { build: ., net: host, environment: { ZK: "localhost:2181", RUN: "echo $(date)" } }`.replaceAll(
        "\n",
        "\r\n",
      ),
      "dev/base/agent.yml": "agent: { image: mesos, env_file: agent.env }",
      "dev/base/agent.env": "MESOS_RESOURCES=cpus(batch):2\nMESOS_CONTAINERIZERS=docker\nMESOS_HOOKS=mine\n",
    });
    const { stderr } = await cli(["init", "matrix.yaml"], { cwd: scratch.path });
    const { cluster } = parse(readFileSync(scratch.at("matrix.yaml"), "utf8")) as {
      cluster: Record<string, unknown>;
    };
    assert.deepEqual(cluster.masters, { count: 1, flags: { roles: "batch" } });
    assert.deepEqual(cluster.agents, [
      { count: 2, resources: "cpus(batch):2", containerizers: "docker,mesos" },
    ]);
    assert.deepEqual(cluster.containers, {
      ...{
        file: "dev/docker-compose.yml",
        masters: ["master"],
        agents: ["slave1", "slave2"],
        zookeeper: ["zk"],
      },
      app: { network_mode: null, environment: { ZK: "${MESOS_MATRIX_ZK_SERVERS}" } },
    });
    assert.match(stderr, /left out of master: --credentials, --authenticate.*\n.*slave1, slave2: --hooks/);
  });

  const namedFile = `services:
  zk: { image: zookeeper, volumes: ["data:/data"], environment: { ZOO_TICK_TIME: 500 } }
  boss: { image: a, command: "mesos-master --zk=zk://me:pw@zk:2181/team/mesos --work_dir=/tmp/m", ports: ["5050"] }
  worker:
    image: a
    command: sh -c 'prepare && mesos-agent --master=file:///etc/zk --work_dir=/tmp/a --attributes=rack:east'
    privileged: true
    volumes: ["./tmp:/tmp", "./docker.cfg:/root/.dockercfg", "/sys:/sys"]
volumes: { data: {} }
`;

  it("gives init its ZooKeeper path from a file of any name, and has it list all that it drops", async () => {
    writeFiles(scratch.path, { "test/stack.yml": namedFile, ".travis.yml": "services: [mesos]" });
    const { stderr } = await cli(["init", "cluster.yaml"], { cwd: scratch.path });
    assert.match(readFileSync(scratch.at("cluster.yaml"), "utf8"), /path: \/team\/mesos\b/);
    assert.deepEqual(stderr.split("\n").slice(1, 5), [
      "  left out of boss: the login in --zk, its image",
      "  left out of worker: the ZooKeeper path in --master, the mount /tmp, the mount /root/.dockercfg, privileged, its command, its image",
      "  left out of zk: ZOO_TICK_TIME, the mount /data, its image",
      "  our nodes do not use their --zk, --work_dir, ports, --master, mount /sys",
    ]);
  });

  it("gives init the files that --compose names, and no file is written if one is missing", async () => {
    writeFiles(scratch.path, {
      "compose.yaml": mesos,
      ".ci/stack": namedFile,
      ".ci/more": "services: { app: { image: app } }",
    });
    const init = (...files: string[]): ReturnType<typeof cli> =>
      cli(["init", ...files.flatMap((file) => ["--compose", file])], { cwd: scratch.path });
    const missing = await init(".ci/stak");
    assert.equal(missing.code, 2, missing.stderr);
    const { stderr } = await init(scratch.at(".ci/stack"), ".ci/more");
    const text = readFileSync(scratch.at("cluster.yaml"), "utf8");
    assert.match(text, /rack:east[^]*file: \[\.ci\/stack, \.ci\/more\]/, stderr);
  });

  it("gives init the credentials that its Dockerfile copies @long", async () => {
    writeFiles(scratch.path, {
      "compose.yaml": `services:
        boss: { build: box, image: box, command: "mesos-master --credentials=/etc/logins" }
        worker: { image: box, command: "mesos-agent --credential=/etc/login" }`,
      "box/logins": '{"credentials":[{"principal":"a","secret":"b"}]}',
      "box/login": '{"principal":"a","secret":"b"}',
    });
    await cli(["init"], { cwd: scratch.path });
    const text = readFileSync(scratch.at("cluster.yaml"), "utf8");
    assert.match(text, /credentials: \{ file: box\/logins \}[^]*credential: \{ file: box\/login \}/);
    assert.equal((await cli(["check", "cluster.yaml"], { cwd: scratch.path })).code, 0);
  });

  const mistakes: readonly (readonly [what: string, compose: string, keys: object, message: RegExp])[] = [
    ["an empty file", "# soon\n", {}, /has no services/],
    ["a role for an unknown service", mesos, { agents: ["slav"] }, /"slav" is not a service/],
    ["a service with two roles", mesos, { masters: "zk", agents: "zk" }, /also listed under masters/],
    ["a file with nothing but Mesos", mesos, {}, /nothing but Mesos \(master, slave, zk\)/],
  ];
  for (const [what, compose, keys, message] of mistakes)
    it(`gets one message for ${what}`, () => {
      const [first, ...others] = problems(compose, keys);
      assert.match(first?.message ?? "", message);
      assert.deepEqual(others, []);
    });
});
