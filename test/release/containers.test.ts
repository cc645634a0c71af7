import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { withCluster } from "../../automation/library/cluster";
import { clusterSpec } from "../../components/program/cluster-spec";
import { privateState } from "../../core/pulumi/stack-state";
import { stackFolder } from "../../core/pulumi/stack-folder";
import { docker, dockerStream } from "../../core/engine/docker";
import { waitFor } from "../../core/base/wait";
import { inOrder } from "../helpers/in-order";
import {
  assertPassed,
  callsOf,
  debian,
  exampleContainers,
  exampleTest,
  greeter,
  type Ran,
  runMatrix,
  textsBelow,
} from "../helpers/containers-example";
import {
  cli,
  clusterText,
  labelled,
  objectsOfRun,
  quietOptions,
  Scratch,
  start,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { verifiedMatrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";
import { useScratch } from "../helpers/scratch";

const token = "kq7-never-to-be-written-4x";
const withToken = { env: { MY_TOKEN: token } };
const secret = { secret: { env: "MY_TOKEN" } };

needsClusters(2).describe(
  "the example with a scheduler and a database, on two versions with --reuse",
  function () {
    this.timeout(900_000);
    inOrder(this);
    const scratch = useScratch("suite");
    const clusters = new Set<string>();
    const signals: string[] = [];
    const listening = new AbortController();
    before(() => {
      const format = "{{.Actor.Attributes.name}} {{.Actor.Attributes.signal}}";
      const options = {
        timeout: 1800,
        signal: listening.signal,
        onLine: (line: string) => void signals.push(line),
      };
      dockerStream(["events", "--filter", "event=kill", "--format", format], options).catch(() => undefined);
    });
    after(async () => {
      listening.abort();
      for (const name of clusters) await cli(["down", name]);
    });

    async function run(): Promise<Ran> {
      const { db, scheduler } = exampleContainers();
      // The database is healthy only if it has the secret, which a reset must bring along.
      const healthcheck = { test: `[ $\${#TOKEN} = ${token.length} ] && pg_isready --host localhost` };
      const containers = {
        db: { ...db, environment: { TOKEN: secret }, healthcheck, logging: {} },
        scheduler,
      };
      const config = { versions: ["1.4.3", "1.11.0"], command: exampleTest, cluster: { containers } };
      const ran = await runMatrix(scratch, config, { ...withToken, args: ["--reuse", "--concurrency", "2"] });
      for (const { cluster } of ran.report.cells) if (cluster !== undefined) clusters.add(cluster);
      assertPassed(ran);
      for (const cell of ran.report.cells) {
        assert.equal(cell.contact, "framework");
        const calls = callsOf(ran.report, cell);
        assert.equal(calls[0], "SUBSCRIBE");
        assert.ok(calls.includes("ACCEPT"), calls.join());
      }
      return ran;
    }

    it("gives each cell a database, and records its scheduler from the subscription on", async () => {
      const { stderr } = await run();
      const volumes = await Promise.all(
        [...clusters].map((name) => labelled(`mesos-matrix.cluster=${name}`)),
      );
      assert.equal(new Set(volumes.flat().filter((name) => name.endsWith("-volume-rows"))).size, 2);
      assert.ok((stderr.match(/building \S+ of \S+\/db$/gm) ?? []).length <= 1, stderr);
      assert.match(stderr, /1\.4\.3: start your containers$[^]*1\.4\.3: test$/m);
      assert.doesNotMatch(stderr, /ignored: /, "a run that passes does not list the ignored keys");
    });

    it("gave the containers their stop signal, although their clusters stay", () => {
      const stopped = new Set(
        signals.filter((line) => !line.endsWith(" 9")).map((line) => line.split(" ")[0]),
      );
      for (const name of clusters)
        assert.ok(stopped.has(`${name}-db`) && stopped.has(`${name}-scheduler`), signals.join());
    });

    // The example's test fails if it finds any row.
    it("shows the second run none of the first one's rows, and stores no secret for that", async () => {
      const { report } = await run();
      assert.deepEqual(
        report.cells.map(({ reused }) => reused),
        [true, true],
      );
      const states = JSON.stringify([...clusters].map((name) => privateState(name)));
      const files = [...[...clusters].map(stackFolder), report.out].map(textsBelow).join("\n");
      for (const stored of [states, files]) {
        assert.ok(stored.includes("pg_isready"));
        assert.ok(!stored.includes(token));
      }
    });
  },
);

describe("the user's containers @soak", function () {
  this.timeout(900_000);

  for (const [what, containers, exitCode, message] of [
    ["a cycle", { a: { image: debian, depends_on: ["a"] } }, 2, /a -> a/],
    ["the name of a node", { "master-1": { image: debian } }, 2, /uses for its own containers/],
    ["a missing Dockerfile", { a: { build: "." } }, 3, /containers\.a: build: there is no .*Dockerfile/],
  ] as const) {
    it(`are refused for ${what}, and leave nothing behind`, async () => {
      using scratch = new Scratch();
      const name = uniqueName("refused");
      const cluster = { mesos: "1.11.0", containers };
      const text = clusterText(cluster, name);
      const { code, stderr } = await cli(["up", scratch.file("c.yaml", text)], { cwd: scratch.path });
      assert.equal(code, exitCode, stderr);
      assert.match(stderr, message);
      assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
      assert.ok(!(await cli(["ls", "--json"])).stdout.includes(name));
    });
  }

  needsClusters(2).it("take their image from an axis", async () => {
    using scratch = new Scratch();
    const images = [debian, (await apacheImage("1.11.0", quietOptions)).reference];
    const script = 'docker inspect --format "{{.Image}}" $MESOS_MATRIX_CLUSTER-app > $MESOS_MATRIX_OUT/image';
    const text = verifiedMatrixFile({
      command: ["sh", "-c", script],
      cluster: { timings: "default", containers: { app: { entrypoint: "sleep 600" } } },
      test: { framework: false },
      axes: { "containers.app.image": images },
    });
    const args = ["run", scratch.file("matrix.yaml", text), "--json", "--out", "runs"];
    const stdout = await succeeds(cli(args, { cwd: scratch.path, seconds: 800 }));
    const { out, cells } = JSON.parse(stdout) as Ran["report"];
    const seen = cells.map(({ name }) =>
      readFileSync(path.resolve(scratch.path, out, name, "image"), "utf8"),
    );
    assert.equal(seen.join(""), await docker(["image", "inspect", "--format", "{{.Id}}", ...images]));
  });

  needsClusters(2).it(
    "names one that crashes or is never healthy, hides its secrets, and leaves nothing behind",
    async () => {
      using scratch = new Scratch();
      const environment = { TOKEN: secret, URL: "postgres://app:plain-Pa55word@db/app", MODE: "crash" };
      const script = 'echo "using $$TOKEN at $$URL"; echo giving up; [ $$MODE = stuck ] && sleep 600; exit 7';
      const healthcheck = { test: 'echo "no answer for $$TOKEN"; exit 1', interval: "500ms", retries: 4 };
      const containers = {
        db: { image: debian, command: ["sh", "-c", script], environment, healthcheck, volumes: ["/data"] },
        app: { image: debian, command: "sleep 600", depends_on: ["db"], ports: ["8080:80"] },
      };
      const axes = { "containers.db.environment.MODE": ["crash", "stuck"] };
      const text = verifiedMatrixFile({
        command: ["true"],
        cluster: { containers, timings: "default" },
        axes,
      });
      const args = ["run", scratch.file("matrix.yaml", text), "--json", "--out", "runs"];
      const { code, stdout, stderr } = await cli(args, { cwd: scratch.path, seconds: 800, ...withToken });
      assert.equal(code, 4, stdout + stderr);
      const { run, cells } = JSON.parse(stdout) as Ran["report"];
      assert.doesNotMatch(stderr, /: test$/m);
      assert.equal(stderr.match(/instead of a host port, use MESOS_MATRIX_APP_HOST/g)?.length, 1, stderr);
      const [crash, stuck] = cells;
      assert.match(crash?.reason ?? "", /s\):\n.*db is not ready: it exited with code 7[^]*\| giving up/);
      assert.match(crash?.cause?.text ?? "", /^your container db exited with code 7\. .*giving up/);
      assert.match(
        stuck?.reason ?? "",
        /app is not ready: it has not been started[^]*code 1: no answer for \[secret/,
      );
      assert.match(stuck?.cause?.text ?? "", /^your container db fails its health check/);
      assert.ok(crash?.logs.some((log) => JSON.stringify(log).includes("-db.log")));
      const written = [textsBelow(scratch.at("runs")), stdout, stderr].join("\n");
      assert.doesNotMatch(written, new RegExp(`${token}|plain-Pa55word`));
      assert.deepEqual(await objectsOfRun(run), []);
    },
  );

  it("do not let a test pass that contacts nothing, or during which one of them crashes", async () => {
    using scratch = new Scratch();
    const script = 'trap "echo giving up; exit 7" TERM; sleep 600 & wait';
    const containers = { ...exampleContainers(), cache: { image: debian, command: ["sh", "-c", script] } };
    const command = ["sh", "-c", "docker stop $MESOS_MATRIX_CLUSTER-cache"];
    const { code, report } = await runMatrix(scratch, { command, cluster: { containers } });
    const [cell] = report.cells;
    assert.deepEqual([code, cell?.contact, cell?.reached], [5, "framework", false]);
    assert.match(
      cell?.reason ?? "",
      /^your container cache exited with code 7.*\n\| giving up\nthe test reached no node/,
    );
  });

  needsClusters(2).it(
    "count as contact if the test runs in one and asks the master, but not if it uses only a database",
    async () => {
      using scratch = new Scratch();
      // The greeter's health check runs a command in a container that has contacted Mesos, but is not the test's.
      const containers = {
        greeter: { ...greeter, healthcheck: { test: "true" } },
        db: { image: debian, command: "sleep 600" },
      };
      const ask = String.raw`exec 3<>"/dev/tcp/$(tr : / <<<$MESOS_MATRIX_MASTER)"; printf 'GET /health HTTP/1.0\r\n\r\n' >&3; grep 200 <&3`;
      const script = `case $MESOS_MATRIX_MESOS_VERSION in 1.11.0) set -- "$1" ;; *) set -- "sleep 3" ;; esac
      docker exec "$MESOS_MATRIX_CLUSTER-db" bash -c "$1"`;
      const command = ["sh", scratch.file("test.sh", script), ask];
      const { report } = await runMatrix(scratch, {
        versions: ["1.4.3", "1.11.0"],
        command,
        cluster: { containers },
      });
      assert.deepEqual(
        report.cells.map(({ verdict, reason }) => [verdict, reason]),
        [
          ["failed", "the test reached only your container db, which did not contact Mesos"],
          ["passed", ""],
        ],
      );
    },
  );

  it("gets through TLS, authentication and a failover, with a test in a built image", async () => {
    using scratch = new Scratch();
    scratch.file("test/Dockerfile", `FROM ${debian} AS test\nENV STAGE=test\nFROM test\nENV STAGE=other\n`);
    const script = [
      '[ "$STAGE" = test ] && exec 3<>"/dev/tcp/$MESOS_MATRIX_SCHEDULER_HOST/$MESOS_MATRIX_SCHEDULER_PORT"',
      String.raw`printf 'POST /tasks HTTP/1.0\r\nContent-Length: 9\r\n\r\nsleep 600' >&3 && cat <&3 || exit 1`,
      'until [ -e "$MESOS_MATRIX_OUT/drilled" ]; do sleep 1; done',
    ];
    const cluster = {
      containers: exampleContainers(),
      tls: true,
      authentication: true,
      masters: { count: 3 },
    };
    const test = {
      image: { build: { context: "test", target: "test" } },
      drill: "leader-dies",
      timeout: "5m",
    };
    assertPassed(await runMatrix(scratch, { command: ["bash", "-c", script.join("\n")], cluster, test }));
  });

  it("run when a cluster is lent", async () => {
    const containers = { app: { image: debian, command: "sleep 600", ports: [80] } };
    await withCluster(clusterSpec({ mesos: "1.11.0", containers }, uniqueName("lent")), async ({ env }) => {
      const format = "{{.State.Status}} {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
      const state = await docker(["inspect", "--format", format, `${env.MESOS_MATRIX_CLUSTER}-app`]);
      assert.equal(state.trim(), `running ${env.MESOS_MATRIX_APP_HOST}`);
    });
  });

  it("are removed with their volumes by gc after kill -9", async () => {
    using scratch = new Scratch();
    const name = uniqueName("killed");
    scratch.file("image/Dockerfile", `FROM ${debian}\nVOLUME /unlisted\nCMD ["sleep", "600"]\n`);
    const cluster = {
      mesos: "1.11.0",
      containers: { db: { build: "image", volumes: ["rows:/data", "/cache"] } },
    };
    const file = scratch.file("c.yaml", clusterText(cluster, name));
    const command = ["sh", "-c", "echo $$ > pid; echo started >&2; exec sleep 600"];
    const up = start(["bin/mesos-matrix", "up", file, "--", ...command], { cwd: scratch.path, seconds: 800 });
    try {
      await up.sees(/^started$/m);
      assert.match((await cli(["status", name])).stdout, /^db +running/m);
      const format = "{{range .Mounts}}{{.Name}} {{end}}";
      const volumes = (await docker(["inspect", "--format", format, `${name}-db`])).trim().split(" ");
      assert.equal(volumes.length, 3);
      up.child.kill("SIGKILL");
      process.kill(Number(readFileSync(scratch.at("pid"), "utf8")), "SIGKILL");
      await up.ended;
      assert.equal((await cli(["gc", name])).code, 0);
      assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
      const left = (await docker(["volume", "ls", "--quiet"])).split("\n");
      assert.deepEqual(
        left.filter((volume) => volumes.includes(volume)),
        [],
      );
    } finally {
      await cli(["down", name]);
    }
  });

  it("are rebuilt in watch mode when their sources change", async () => {
    using scratch = new Scratch();
    scratch.file("image/Dockerfile", `FROM ${debian}\nCOPY word /\nCMD ["sleep", "600"]\n`);
    scratch.file("image/word", "first\n");
    using notes = new Scratch();
    const seen = notes.file("seen", "");
    const command = [
      "sh",
      "-c",
      `echo $MESOS_MATRIX_CLUSTER $(docker exec $MESOS_MATRIX_CLUSTER-app cat /word) >> ${seen}`,
    ];
    const cluster = { timings: "default", containers: { app: { build: "./image" } } };
    const file = scratch.file(
      "matrix.yaml",
      verifiedMatrixFile({ command, cluster, test: { framework: false } }),
    );
    const watch = start(["bin/mesos-matrix", "run", file, "--watch"], { cwd: scratch.path, seconds: 800 });
    const shows = async (word: string): Promise<void> => {
      const look = (): Promise<{ state: "ready" | "waiting"; value: string }> => {
        const value = readFileSync(seen, "utf8");
        return Promise.resolve({ state: value.includes(word) ? "ready" : "waiting", value });
      };
      assert.equal(
        (await waitFor(look, { timeoutSeconds: 300, pauseMilliseconds: 200 })).ended,
        "ready",
        word,
      );
    };
    try {
      await shows(" first");
      scratch.file("image/word", "second\n");
      await shows(" second");
    } finally {
      watch.child.kill("SIGINT");
      await watch.ended;
      for (const name of readFileSync(seen, "utf8").match(/^\S+/gm) ?? []) await cli(["down", name]);
    }
  });
});

describe("a database, its migration and an application in a cluster from up", function () {
  this.timeout(900_000);
  inOrder(this);
  const scratch = useScratch("suite");
  let name: string;
  let ready: string;

  async function must(...args: string[]): Promise<string> {
    const stdout = await succeeds(cli(args, { cwd: scratch.path, seconds: 800 }));
    return stdout;
  }
  function up(generation: string): Promise<string> {
    const containers = {
      db: { image: debian, command: "sleep 900", environment: { GENERATION: generation } },
      migrate: { image: debian, command: "echo migrated", depends_on: ["db"] },
      "long-named-application": {
        build: "image",
        ports: [80],
        healthcheck: { interval: "1s" },
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      },
    };
    const cluster = { mesos: "1.11.0", containers };
    const text = clusterText(cluster, name);
    return must("up", scratch.file("c.yaml", text), "--yes");
  }
  const migrations = (): Promise<string> => docker(["logs", `${name}-migrate`]);

  before(async () => {
    name = uniqueName("migrated");
    mkdirSync(scratch.at("image"));
    const check = "HEALTHCHECK --interval=1h CMD touch /checked";
    scratch.file("image/Dockerfile", `FROM ${debian}\n${check}\nCMD ["sleep", "900"]\n`);
    ready = await up("1");
  });
  after(() => cli(["down", name]));

  it("lines up the addresses after a long name", () => {
    const labels = ready.match(/^ {2}\S.*? {2,}/gm) ?? [];
    assert.deepEqual(
      [...new Set(labels.map(({ length }) => length))],
      ["  long-named-application  ".length],
      ready,
    );
  });

  it("runs the image's health check at the interval of one without a test", async () => {
    await docker(["exec", `${name}-long-named-application`, "test", "-e", "/checked"]);
  });

  it("shows the migration as finished", async () => {
    assert.match(await must("status", name), /^migrate +exited +finished$/m);
    assert.match(await must("ls"), new RegExp(`^${name} .* 5/5 `, "m"));
  });

  it("does not run the migration again for kill or start", async () => {
    const { code, stderr } = await cli(["kill", name, "migrate"]);
    assert.equal(await migrations(), "migrated\n");
    assert.equal(code, 3);
    assert.match(stderr, /^migrate has finished, so there is nothing to kill/);
    assert.match(await must("start", name, "migrate"), /^migrate has finished already/);
    await must("kill", name, "db");
    await must("start", name);
    assert.equal(await migrations(), "migrated\n");
  });

  it("runs the migration again when its database is replaced", async () => {
    await up("2");
    assert.equal(await migrations(), "migrated\nmigrated\n");
  });
});
