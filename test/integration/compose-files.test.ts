// These tests run the real Compose, but start no container.
import assert from "node:assert/strict";
import * as path from "node:path";
import { markdownPreview } from "../../automation/preview/formats/markdown";
import { loadAnyFile, loadMatrixFile, loadSettings } from "../../core/config/files/load";
import { ConfigError } from "../../core/validation/problem";
import type { ContainerSpec } from "../../core/model/spec/spec";
import { planned } from "../../automation/cli/info/plan";
import { namedPaths } from "../../automation/cli/watch/named-paths";
import { matrixNotes } from "../../core/change/notes";
import { withCompose, writeFiles } from "../helpers/compose-project";
import { matrixFile } from "../helpers/matrix-file";
import { useScratch } from "../helpers/scratch";
import { configNames, configText, Repository } from "../unit/preview/repository";

type Files = Readonly<Record<string, string>>;

describe("a Compose file under containers", function () {
  this.timeout(120_000);
  const { PATH } = process.env;
  const scratch = useScratch();
  beforeEach(() => {
    Object.assign(process.env, withCompose());
  });
  afterEach(() => {
    Object.assign(process.env, { PATH });
  });

  function write(files: Files, containers: unknown = "compose.yaml", axes = {}): string {
    writeFiles(scratch.path, files);
    return scratch.file("matrix.yaml", matrixFile({ command: ["true"], cluster: { containers }, axes }));
  }
  const load = (...args: Parameters<typeof write>): readonly ContainerSpec[] =>
    loadMatrixFile(write(...args)).cells[0]?.cluster.containers ?? [];
  function refusal(...args: Parameters<typeof write>): string {
    try {
      load(...args);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      assert.equal(error.problems.length, 1, error.message);
      return error.message.replaceAll(`${scratch.path}/`, "");
    }
    return assert.fail("it was accepted");
  }

  it("is resolved by Compose, with extends, include and a second file", () => {
    const files = {
      "compose.yaml":
        "include: [db/compose.yaml]\nservices: { app: { extends: { file: base.yaml, service: base }, user: a } }",
      "base.yaml": "services: { base: { image: 'app:${TAG:-1}', init: true } }",
      "db/compose.yaml": "services: { db: { build: . } }",
      "ci.yaml": "services: { app: { user: !reset null } }",
    };
    const [app, db] = load(files, { file: ["compose.yaml", "ci.yaml"] });
    assert.deepEqual(
      [app?.image, app?.settings, app?.user],
      [{ kind: "custom", repository: "app", tag: "1" }, { init: true }, undefined],
    );
    assert.equal(db?.image.kind === "build" && db.image.context, scratch.at("db"));
  });

  it("gives only the services that are asked for, even those of a profile", () => {
    const compose = `services:
      master-1: { image: mesos, network_mode: host }
      scheduler: { image: a, profiles: [ours], depends_on: [master-1] }`;
    const containers = load({ "compose.yaml": compose }, { file: "compose.yaml", services: ["scheduler"] });
    assert.deepEqual(
      containers.map(({ name, dependsOn, ignored }) => [name, dependsOn, ignored]),
      [["scheduler", {}, ["depends_on.master-1"]]],
    );
  });

  it("keeps the cluster's variables, and lets a default apply in the cells in which one is empty", () => {
    const compose = `services:
      db: { image: a, ports: ["5432:5432"] }
      app:
        image: app:\${MESOS_MATRIX_MESOS_VERSION}
        environment: [MESOS_MATRIX_DB_PORT, "ZK=\${MESOS_MATRIX_ZK:-zk://old}", "USER=\${MESOS_MATRIX_PRINCIPAL:-guest}", "OWN=$$HOME"]`;
    const { cells } = loadMatrixFile(
      write({ "compose.yaml": compose }, "compose.yaml", { authentication: [false, true] }),
    );
    const seen = cells.map(({ cluster }) => {
      const { env, image } = planned(cluster).containers.find(({ key }) => key === "app") ?? assert.fail();
      const USER = env.USER ?? cluster.containers?.[0]?.privateEnv?.USER;
      return [image, env.MESOS_MATRIX_DB_PORT, env.ZK === env.MESOS_MATRIX_ZK, USER, env.OWN];
    });
    assert.deepEqual(seen, [
      ["app:1.11.0", "5432", true, "guest", "$HOME"],
      ["app:1.11.0", "5432", true, "test", "$HOME"],
    ]);
  });

  it("takes changes, secrets and further containers from beside its name, and from an axis", () => {
    const compose =
      "services: { db: { image: a, environment: { A: '1', B: '2' }, volumes: ['.:/data', 'cache:/b'] } }\nvolumes: { cache: {} }";
    const db = { environment: { B: { secret: { env: "B" } } }, volumes: ["rows:/data"] };
    const containers = { file: "compose.yaml", db, services: { image: "c" } };
    const [first, second] = load({ "compose.yaml": compose }, containers, { "containers.db.image": ["b:2"] });
    assert.deepEqual(first?.env, { A: "1", B: { secret: { env: "B" } } });
    assert.deepEqual([first.mounts, first.volumes.map(({ name }) => name)], [undefined, ["rows", "cache"]]);
    assert.deepEqual(
      [first.image, second?.name],
      [{ kind: "custom", repository: "b", tag: "2" }, "services"],
    );
  });

  it("works in a stack's config and in a program", () => {
    writeFiles(scratch.path, { "compose.yaml": "services: { db: { image: a } }" });
    const settings = { mesos: "1.11.0", containers: scratch.at("compose.yaml") };
    const stack = loadAnyFile(
      scratch.file("Pulumi.dev.yaml", JSON.stringify({ config: { "mesos-matrix:cluster": settings } })),
    );
    const program = loadSettings({ value: settings, secrets: [], shown: "program", defaultName: "a" });
    assert.deepEqual(
      [stack.kind === "Cluster" && stack.cluster.containers?.[0]?.name, program.containers?.[0]?.name],
      ["db", "db"],
    );
  });

  it("says in one note how the containers differ from Compose's", () => {
    const compose = `services:
      zookeeper: { image: a, volumes: ["./data:/data"], environment: ["A=\${NOT_SET_ANYWHERE}"], oom_score_adj: 1 }`;
    const matrix = loadMatrixFile(
      write({ "compose.yaml": compose, "compose.override.yaml": "services: {}" }),
    );
    assert.deepEqual(matrixNotes(matrix).join("\n\n").split("\n  "), [
      "containers: ignored: oom_score_adj (my-zookeeper)",
      "not set, and so empty: NOT_SET_ANYWHERE",
      "compose.override.yaml is not read, because file does not list it",
      "the service zookeeper is the container my-zookeeper, and answers to both names",
      "my-zookeeper: /data is a volume, because its folder does not exist",
    ]);
  });

  it("keeps the values of its env files out of the plan, and has them watched", () => {
    const compose = "services: { db: { image: a, env_file: db.env, environment: { A: '${A}', C: plain } } }";
    const file = write({ "compose.yaml": compose, ".env": "A=first\n", "db.env": "B='sec$ond'\n" });
    const cluster = loadMatrixFile(file).cells[0]?.cluster ?? assert.fail();
    assert.deepEqual(cluster.containers?.[0]?.privateEnv, { A: "first", B: "sec$ond" });
    assert.doesNotMatch(JSON.stringify(planned(cluster)), /first|sec\$/);
    const watched = namedPaths(file, scratch.path).inputs.map((one) => path.basename(one));
    assert.deepEqual(watched.sort(), [".env", "compose.yaml", "db.env"]);
  });

  it("gives the services that share a missing folder one volume, whose name does not depend on the checkout", () => {
    const compose = `services:
      reader: { image: a, volumes: ["./out:/in:ro"] }
      writer: { image: a, volumes: ["./out:/out", "./other:/other"] }`;
    const volumesIn = (folder: string): unknown[][] =>
      load({ [`${folder}/compose.yaml`]: compose }, `${folder}/compose.yaml`).flatMap(({ volumes }) =>
        volumes.map(({ name, readOnly }) => [name, readOnly]),
      );
    const [read, written, other] = volumesIn("here");
    assert.deepEqual([read, written?.[1]], [[written?.[0], true], false]);
    assert.notEqual(other?.[0], written?.[0]);
    assert.deepEqual(volumesIn("there"), [read, written, other]);
  });

  it("does not expect test.build to write the .env that it lacks", () => {
    writeFiles(scratch.path, { "compose.yaml": "services: { db: { image: a } }" });
    const text = matrixFile({
      command: ["true"],
      test: { build: ["true"] },
      cluster: { containers: "compose.yaml" },
    });
    const config = loadAnyFile(scratch.file("matrix.yaml", text));
    assert.deepEqual(config.kind === "Matrix" && config.matrix.notes, []);
  });

  it("takes a Dockerfile that is written in it", () => {
    const compose =
      'services: { db: { build: { dockerfile_inline: "FROM a:${TAG:-1}\\nRUN echo $$HOME" } } }';
    const [{ image, ignored } = assert.fail()] = load({ "compose.yaml": compose });
    assert.deepEqual(
      [image.kind === "build" && image.inline, ignored],
      ["FROM a:1\nRUN echo $HOME", undefined],
    );
  });

  const service = (keys: string): Files => ({
    "compose.yaml": `services:\n  db:\n    image: a\n    ${keys}\n`,
  });
  const mistakes: readonly (readonly [what: string, files: Files, message: RegExp, containers?: object])[] = [
    ["a missing file", {}, /^compose\.yaml: there is no such Compose file/],
    [
      "an unknown service",
      service(""),
      /^matrix\.yaml:1:\d+: cluster\.containers\.services\[0\]: "bd" is not a service of "compose\.yaml"\n {2}\S.*db/,
      { file: "compose.yaml", services: ["bd"] },
    ],
    [
      "an unset variable",
      service("user: ${NOT_SET_ANYWHERE:?}"),
      /^compose\.yaml: the variable NOT_SET_ANYWHERE is required/,
    ],
    ["a key that Compose refuses", service("usr: a"), /^compose\.yaml: Compose cannot read the file: .*usr/],
    [
      "a key that we refuse",
      service("pid: host"),
      /^compose\.yaml:4:10: services\.db\.pid: with "host", all cells/,
    ],
    [
      "an external volume",
      service('volumes: ["db:/v"]\nvolumes: { db: { external: true } }'),
      /^compose\.yaml:5:18: volumes\.db\.external: all cells would share/,
    ],
    ["a missing env file", service("env_file: db.env"), /^compose\.yaml: .*: db\.env does not exist/],
    [
      "two services that would get one name",
      { "compose.yaml": "services: { Web_A: { image: a }, web_a: { image: b } }" },
      /^compose\.yaml:1:34: services\.web_a: "Web_A" and "web_a" would both be the container web_a/,
    ],
    [
      "the name of a node",
      { "compose.yaml": "services: { zookeeper-1: { image: a } }" },
      /^compose\.yaml:1:13: .*"zookeeper-1" is a name[^]*list the others under services/,
    ],
    [
      "a broken env file",
      { ...service(""), ".env": 'A="hunter2\n' },
      /^compose\.yaml: line \d of \.env is not NAME=value\n[^"]*$/,
    ],
  ];
  for (const [what, files, message, containers] of mistakes)
    it(`gets one error for ${what}`, () => assert.match(refusal(files, containers), message));

  it("says that Compose is missing, which containers written inline do not need", () => {
    process.env.PATH = scratch.path;
    assert.match(refusal(service("")), /^compose\.yaml: reading it needs Docker Compose 2/);
    assert.equal(load({}, { db: { image: "a" } }).length, 1);
  });

  for (const kind of ["cluster", "matrix"] as const) {
    const previewOf = async (repository: Repository): Promise<string> => {
      const report = await repository.preview(configNames[kind]);
      return markdownPreview(report) + JSON.stringify(report);
    };
    const config = { [configNames[kind]]: configText(kind, { containers: "compose.yaml" }) };

    it(`shows no name that an env file's value is part of, in the preview of a ${kind}`, async () => {
      const compose = `
services:
  db:
    image: a
    labels: ["is-\${WORD}=yes"]
    environment: ["\${WORD}_MODE=on"]
    volumes: ["\${WORD}:/data"]
    configs: [{ source: one, target: "/etc/\${WORD}.conf" }]
volumes: { plum: {}, pear: {} }
configs: { one: { content: text } }`;
      using repository = new Repository({
        ...config,
        "compose.yaml": compose,
        ".env": "WORD=plum\n",
      }).commit();
      repository.write(".env", "WORD=pear\n");
      const text = await previewOf(repository);
      assert.match(text, /containers\.db\.labels/);
      assert.doesNotMatch(text, /plum|pear/);
    });

    it(`needs no env file that git ignores, and finds one through a variable, in the preview of a ${kind}`, async () => {
      using repository = new Repository({
        ...config,
        "compose.yaml": "services: { db: { image: a, env_file: [local.env, '${STAGE:-dev}.env'] } }",
        "dev.env": "KEY=plum\n",
        ".gitignore": "local.env\n",
      }).commit();
      repository.write("dev.env", "KEY=pear\n");
      const text = await previewOf(repository);
      assert.match(text, /containers\.db\.env/);
      assert.match(text, /an env_file of the Compose file \(not in git\)/);
      repository.remove("dev.env");
      assert.match(await previewOf(repository), /Compose cannot read/);
    });

    it(`is followed by the preview of a ${kind}, which shows no value of an env file`, async () => {
      const compose = (user: string): string => `services:
        db: { image: "db:\${TAG}", command: "run \${WORD}", env_file: db.env, volumes: ["./\${DIR}:/d:ro"] }
        app: { extends: { file: base.yaml, service: app }, user: ${user} }`;
      const values = (word: string): Files => ({
        ".env": `TAG=${word}tag\nWORD=${word}word\nDIR=${word}dir\n`,
        "db.env": `KEY=${word}key\n`,
        [`${word}dir/file`]: word,
      });
      using repository = new Repository({
        ...config,
        "compose.yaml": compose("a"),
        "base.yaml": "services: { app: { image: a, working_dir: /a } }",
        ...values("plum"),
      });
      repository.commit();
      const shown = (): Promise<string> => previewOf(repository);
      assert.match(await shown(), /the same, except for 1 path not compared/);
      const base = "services: { app: { image: a, working_dir: /b } }";
      writeFiles(repository.top, { "compose.yaml": compose("b"), "base.yaml": base, ...values("pear") });
      const text = await shown();
      for (const key of ["db.image", "db.command", "db.env", "app.user", "app.*working_dir"])
        assert.match(text, new RegExp(`containers\\.${key}`));
      assert.doesNotMatch(text, /plum|pear/);
      writeFiles(repository.top, { "compose.yaml": "services: { db: { image: a, ports: ['${WORD}'] } }" });
      assert.match(await shown(), /^(?![^]*pear)[^]*Compose cannot read/);
    });
  }
});
