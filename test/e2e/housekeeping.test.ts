import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../../core/images/debian-base";
import { docker } from "../../core/engine/docker";
import {
  cli,
  clusterText,
  deadProcess,
  labelled,
  Scratch,
  start,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { record } from "../helpers/ledger";
import { matrixFile } from "../helpers/matrix-file";

interface Listed {
  readonly name: string;
  readonly expires?: string;
  readonly created: string;
  readonly target: string;
  readonly running: number;
}

async function listed(env: Readonly<Record<string, string>>): Promise<Listed[]> {
  const stdout = await succeeds(cli(["ls", "--json"], { env }));
  return JSON.parse(stdout) as Listed[];
}

/** Creates a cluster's leftovers: a network, a volume, and a container that never started. */
async function remains(name: string, labels: Readonly<Record<string, string>>): Promise<void> {
  const flags = Object.entries(labels).flatMap(([key, value]) => ["--label", `mesos-matrix.${key}=${value}`]);
  await docker(["network", "create", ...flags, `${name}-net`]);
  await docker(["volume", "create", ...flags, `${name}-agent-1-work-0123abcd`]);
  await docker([
    "container",
    "create",
    "--name",
    `${name}-agent-1`,
    "--volume",
    `${name}-agent-1-work-0123abcd:/data`,
    ...flags,
    "--label",
    "mesos-matrix.role=agent",
    localBase,
    "true",
  ]);
}

describe("mesos-matrix housekeeping", function () {
  const scratch = new Scratch();
  // Use a separate state folder, so that other tests' clusters do not interfere. The Docker engine is still
  // shared.
  const pulumi = scratch.at("pulumi");
  mkdirSync(pulumi);
  const env = {
    XDG_STATE_HOME: scratch.at("state"),
    PULUMI_BACKEND_URL: `file://${pulumi}`,
    PULUMI_CONFIG_PASSPHRASE: "of this test",
  };
  const live = uniqueName("live");
  const [expired, ownerless, foreign, other] = ["expired", "dead", "foreign", "other"].map(uniqueName) as [
    string,
    string,
    string,
    string,
  ];
  // Mesos' form of name has no room for `uniqueName`'s prefix.
  const task = record("names", `mesos-${randomUUID()}`);
  const lookalike = record("names", `mesos-${randomUUID()}`);

  before(async () => {
    const cluster = { mesos: { version: "1.11.0", image: "apache" }, timings: "fast", ttl: "2h" };
    const file = scratch.file("c.yaml", clusterText(cluster, live));
    await succeeds(cli(["up", file], { env }));
    const past = "2020-01-01T00:00:00.000Z";
    const future = "2099-01-01T00:00:00.000Z";
    await remains(expired, { cluster: expired, run: "aaaa", cell: expired, expires: past });
    await remains(ownerless, {
      cluster: ownerless,
      run: "bbbb",
      cell: "mesos=1.9.0",
      owner: deadProcess(),
      expires: future,
    });
    await remains(other, {
      cluster: other,
      run: "cccc",
      cell: other,
      owner: "77.1@another-boot",
      expires: future,
    });
    // Create unrelated resources that happen to use one of our labels.
    await remains(foreign, { cluster: foreign, expires: past });
    const volume = `${ownerless}-agent-1-work-0123abcd`;
    const data = (await docker(["volume", "inspect", "--format", "{{.Mountpoint}}", volume])).trim();
    const sandbox = path.join(data, "slaves", "S0", "frameworks", "F0", "executors", "t", "runs", "latest");
    // Create the folder from a container, because only root can write in Docker's data folder.
    const mkdir = ["--entrypoint", "mkdir", localBase, "-p", sandbox];
    await docker(["run", "--rm", "--network", "none", "--volume", `${volume}:${data}`, ...mkdir]);
    await docker([
      "container",
      "create",
      "--name",
      task,
      "--volume",
      `${sandbox}:/mnt/mesos/sandbox`,
      localBase,
      "true",
    ]);
    await docker(["container", "create", "--name", lookalike, localBase, "true"]);
  });
  after(async () => {
    await cli(["down", live], { env });
    await docker(["container", "rm", "--force", task, lookalike]).catch(() => "");
    for (const name of [expired, ownerless, foreign, other]) {
      await docker(["container", "rm", "--force", `${name}-agent-1`]).catch(() => "");
      await docker(["network", "rm", `${name}-net`]).catch(() => "");
      await docker(["volume", "rm", `${name}-agent-1-work-0123abcd`]).catch(() => "");
    }
    scratch[Symbol.dispose]();
  });

  it("lists clusters with their age, expiry and target without starting Pulumi", async () => {
    // Use a broken backend URL, so that `ls` fails if it starts Pulumi.
    const broken = { ...env, PULUMI_BACKEND_URL: "file:///nowhere/at/all" };
    const found = (await listed(broken)).find(({ name }) => name === live);
    assert.equal(found?.target, "local");
    assert.equal(found.running, 3);
    const life = Date.parse(found.expires ?? "") - Date.parse(found.created);
    assert.ok(life > 6_900_000 && life < 7_500_000, `${life} ms is about two hours`);
    const { stdout } = await cli(["ls"], { env });
    assert.match(stdout, /^NAME +MESOS +RUNNING +AGE +EXPIRES +TARGET +STATE$/m);
    assert.match(
      stdout,
      new RegExp(`^${live} +1\\.11\\.0 real +3/3 +\\d+ (?:s|min) +in \\d+ (?:min|h) +local$`, "m"),
    );
    assert.match(stdout, new RegExp(`^${ownerless} .*run bbbb is dead`, "m"));
  });

  it("extends a cluster's lifetime without replacing any container", async () => {
    const ids = await docker(["ps", "--quiet", "--filter", `label=mesos-matrix.cluster=${live}`]);
    const { code, stdout } = await cli(["extend", live, "--ttl", "5h"], { env });
    assert.equal(code, 0);
    const json = await cli(["extend", live, "--ttl", "6h", "--json"], { env });
    const { expires: until } = JSON.parse(json.stdout) as { expires: string };
    assert.ok(until > (/lives until (\S+)/.exec(stdout)?.[1] ?? "Z"));
    assert.equal((await listed(env)).find(({ name }) => name === live)?.expires, until);
    // Check that another user of the same engine, who has a different state folder, also sees the new expiry.
    const elsewhere = { XDG_STATE_HOME: scratch.at("another") };
    assert.equal((await listed(elsewhere)).find(({ name }) => name === live)?.expires, until);
    assert.equal(await docker(["ps", "--quiet", "--filter", `label=mesos-matrix.cluster=${live}`]), ids);
    const none = await cli(["extend", uniqueName("none"), "--ttl", "5h"], { env });
    assert.equal(none.code, 3);
    const bad = await cli(["extend", live, "--ttl", "5"], { env });
    assert.equal(bad.code, 2);
    assert.match(bad.stderr, /"5" has no unit/);
  });

  it('never makes a cluster expire sooner when the "extend" command is run', async () => {
    const cell = uniqueName("cell");
    const endless = uniqueName("endless");
    try {
      const until = "2099-01-01T00:00:00.000Z";
      await remains(cell, { cluster: cell, run: "dddd", cell, owner: deadProcess(), expires: until });
      await remains(endless, { cluster: endless, run: "eeee", cell: endless });
      const longer = await cli(["extend", cell, "--ttl", "1h"], { env });
      assert.equal(longer.stdout, `${cell} lives until ${until}\n`);
      const same = await cli(["extend", endless, "--ttl", "1h"], { env });
      assert.equal(same.stdout, `${endless} never expires: it runs until you remove it\n`);
      const { stdout } = await cli(["gc", "--dry-run", cell, endless], { env });
      assert.match(stdout, new RegExp(`^${cell}: stays: it lives until ${until}$`, "m"));
      assert.match(stdout, new RegExp(`^${endless}: stays: it has no expiry date$`, "m"));
    } finally {
      for (const name of [cell, endless]) await cli(["down", name], { env });
    }
  });

  it("tracks a cluster's readiness while an agent is stopped and restarted", async () => {
    const good = await cli(["status", live], { env });
    assert.equal(good.code, 0, good.stderr);
    assert.match(good.stdout, /^master-1 +running +1\.11\.0 +http:\/\/127\.0\.0\.1:\d+ +leads$/m);
    await docker(["stop", "--time", "1", `${live}-agent-1`]);
    const bad = await cli(["status", live, "--json"], { env });
    assert.equal(bad.code, 4);
    const { missing } = JSON.parse(bad.stdout) as { missing: string[] };
    assert.ok(missing.some((condition) => condition.includes(`${live}-agent-1`)));
    await docker(["start", `${live}-agent-1`]);
    const waitResult = await cli(["wait", live, "--timeout", "90s"], { env });
    assert.equal(waitResult.code, 0, waitResult.stderr);
    assert.match(waitResult.stdout, /is ready: .*leading master master-1\n[^]*master-1 +http:/);
    const json = await cli(["wait", live, "--json"], { env });
    assert.deepEqual(JSON.parse(json.stdout), { cluster: live, ready: true, leader: "master-1" });
  });

  it("garbage-collects only expired or abandoned clusters", async () => {
    const dry = await cli(["gc", "--dry-run"], { env });
    assert.equal(dry.code, 0, dry.stderr);
    for (const name of [expired, ownerless])
      assert.match(dry.stdout, new RegExp(`^${name}: would be removed`, "m"));
    assert.equal((await labelled(`mesos-matrix.cluster=${expired}`)).length, 3, "nothing is removed yet");

    const stdout = await succeeds(cli(["gc", live, expired, ownerless, foreign, other], { env }));
    assert.match(stdout, new RegExp(`^${expired}: removed: it expired at 2020-01-01`, "m"));
    assert.match(stdout, new RegExp(`^${ownerless}: removed: its runner, process \\d+, is dead`, "m"));
    assert.match(stdout, new RegExp(`^${live}: stays: it lives until`, "m"));
    assert.match(stdout, new RegExp(`^${other}: stays: its runner is, or was, on another machine`, "m"));
    assert.match(stdout, new RegExp(`^${foreign}: stays: it has no run label`, "m"));
    for (const name of [expired, ownerless])
      assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
    for (const name of [foreign, other])
      assert.equal((await labelled(`mesos-matrix.cluster=${name}`)).length, 3);
    const containers = (await docker(["ps", "--all", "--format", "{{.Names}}"])).split("\n");
    assert.ok(!containers.includes(task), "the orphaned cluster's task container is removed");
    assert.ok(containers.includes(lookalike), "an unrelated container with a similar name is kept");
    assert.ok(containers.includes(`${live}-master-1`));
  });

  it("stores stacks in the Pulumi backend given by --backend @long", async () => {
    const backend = scratch.at("backend");
    mkdirSync(backend);
    const flags = ["--backend", `file://${backend}`];
    const name = uniqueName("be");
    const up = await cli([...flags, "up", "--mesos", "1.11.0", "--image", "apache", "--name", name], {
      env,
    });
    assert.equal(up.code, 0, up.stderr);
    const stacks = path.join(backend, ".pulumi", "stacks", "mesos-matrix");
    assert.ok(readdirSync(stacks).includes(`${name}.json`));
    await succeeds(cli([...flags, "down", name], { env }));
    assert.ok(!existsSync(path.join(stacks, `${name}.json`)));
    const bad = await cli(["--backend", "nonsense", "ls"], { env });
    assert.equal(bad.code, 2);
    assert.match(bad.stderr, /it must be a URL/);
  });
});

describe("the lock on an output folder", function () {
  it("blocks a second run with an error that names the process holding the lock", async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", matrixFile({ command: ["sh", "-c", "sleep 600"] }));
    const out = scratch.at("out");
    const first = start(["bin/mesos-matrix", "run", file, "--out", out]);
    await first.sees(/: create/);
    const second = await cli(["run", file, "--out", out]);
    assert.equal(second.code, 3, second.stderr);
    const pid = String((JSON.parse(readFileSync(path.join(out, ".lock"), "utf8")) as { pid: number }).pid);
    assert.match(
      second.stderr,
      new RegExp(`another run is using .*: process ${pid} has held the lock since .* \\(run `),
    );
    assert.match(second.stderr, /wait until it finishes, or give this run a folder of its own with --out/);
    assert.equal(readdirSync(out).filter((name) => name !== ".lock").length, 1, "one run has a folder");
    first.child.kill("SIGINT");
    assert.equal((await first.ended).code, 130);
    assert.ok(!existsSync(path.join(out, ".lock")));
    // A lock that a killed runner left behind must not block a new run.
    writeFileSync(path.join(out, ".lock"), JSON.stringify({ process: deadProcess() }));
    await succeeds(cli(["run", file, "--out", out, "--dry-run"]));
  });
});
