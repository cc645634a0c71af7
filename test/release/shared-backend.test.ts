// To try a real remote backend, set TEAM_BACKEND to its URL, and TEAM_BACKEND_STOP and TEAM_BACKEND_START to shell
// commands. That needs the full Pulumi CLI.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { program } from "../../automation/cli/program";
import { inOrder } from "../helpers/in-order";
import { useScratch } from "../helpers/scratch";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { run } from "../lab/run";
import { Workstation } from "../lab/workstation";
import { needsLab } from "../helpers/needs";
import { succeeds, uniqueName } from "../helpers/harness";
import { clusterFile, everythingIn, opaqueBackend, targetIn } from "../helpers/team";

const name = uniqueName("team");
const situations = [
  "changed by a colleague",
  "backend away",
  "wrong passphrase",
  "removed by a colleague",
] as const;

type Answer = readonly [code: number, text: RegExp];
const unread: Answer = [3, /cannot read the stack/];
const cached = (code: number): Answer => [code, /warning: cannot read the stack.*\n.*may be out of date/];
const locked: Answer = [3, /incorrect passphrase/];
const gone: Answer = [3, /there is no cluster \S+ any more/];

/**
 * Ann's answers in each situation. Bob has added agent-2, which her file and her record lack. The wrong passphrase is
 * tried on a third machine, which needs it for the hosts' key. The last column must end with `down`, and then `up`.
 */
const table: readonly (readonly [command: string, ...answers: (Answer | undefined)[]])[] = [
  [
    "ls",
    [0, new RegExp(`${name} .* 4/4`)],
    [0, /its stack cannot be read/],
    [0, new RegExp(`${name} .* \\?/4`)],
    [0, new RegExp(`^(?![^]*${name})`)],
  ],
  ["status NAME", [0, /agent-2 +running/], cached(4), locked, gone],
  ["wait NAME --timeout 20s", [0, /agent-2/], cached(4), locked, gone],
  ["env NAME", [0, /MESOS_MATRIX_MASTER=/], cached(0), locked, gone],
  ["connect NAME -- printenv MESOS_MATRIX_CLUSTER", [0, new RegExp(name)], cached(0), locked, gone],
  ["logs NAME agent-2", [0, /Registered with master/], cached(0), locked, gone],
  ["extend NAME --ttl 3h", [0, /lives until/], cached(0), locked, gone],
  [
    "gc NAME",
    [0, /stays: it lives until/],
    [1, /cannot read the stack/],
    [0, /stays: /],
    [0, /stays: it was removed elsewhere/],
  ],
  ["preview FILE --detailed-exitcode", [11, /agent-2/], unread, locked, [10, /everything will be created/]],
  ["upgrade NAME --to 1.11.0 --file FILE", [2, /tasks-lost/], unread, locked, gone],
  ["drill NAME agent-restarts --when now", [0, /agent-restarts/], unread, locked, gone],
  ["kill NAME agent-2", [0, /agent-2 was killed/], unread, locked, gone],
  ["start NAME agent-2", [0, /is ready/], cached(3), locked, gone],
  ["forget-host NAME h1", [3, /h1 answers, and \S+ still uses it/], unread, locked, gone],
  ["down NAME", undefined, unread, [1, /incorrect passphrase/], [0, /there is no cluster/]],
  ["up FILE", [2, /tasks-lost/], unread, locked, [0, /is ready/]],
];

needsLab.describe("a cluster whose stack is in a team's backend", function () {
  this.timeout(900_000);
  inOrder(this);
  const scratch = useScratch("suite");
  let lab: Lab;
  let ann: Workstation;
  let bob: Workstation;
  let stranger: Workstation;
  let backend: string;
  const file = (who: Workstation, agents: number, target = targetIn(lab)): string =>
    clusterFile(who, { name, ttl: "2h", agents: [{ count: agents }], target });
  const objects = async (): Promise<string[]> =>
    (await everythingIn(lab)).filter((line) => !line.startsWith("/") && !line.includes("-until-"));

  before(async () => {
    lab = await Lab.start([{ images: await clusterImages() }]);
    backend = process.env.TEAM_BACKEND ?? opaqueBackend(scratch.at("team"));
    const machine = (passphrase: string): Workstation =>
      new Workstation({ PULUMI_BACKEND_URL: backend, PULUMI_CONFIG_PASSPHRASE: passphrase });
    ann = machine("shared");
    bob = machine("shared");
    stranger = machine("wrong");
    await succeeds(ann.cli(["up", file(ann, 1)]));
    file(stranger, 2, { ...targetIn(lab), identity: "~/anns-key" });
  });
  after(async () => {
    for (const one of [ann, bob, stranger, lab]) await one[Symbol.asyncDispose]();
  });

  async function assertAnswers(situation: (typeof situations)[number], who = ann): Promise<void> {
    const wrong: string[] = [];
    for (const [command, ...answers] of table) {
      const answer = answers[situations.indexOf(situation)];
      if (answer === undefined) continue;
      const { code, stdout, stderr } = await who.cli(
        command.replace("NAME", name).replace("FILE", "cluster.yaml").split(" "),
      );
      const text = stdout + stderr;
      const denies =
        situation !== "removed by a colleague" &&
        new RegExp(`${name}(?: is|:) removed|no cluster|no stack|: no change`).test(text);
      if (
        code !== answer[0] ||
        !answer[1].test(text) ||
        denies ||
        /^\s+at /m.test(text) ||
        text.includes(password())
      )
        wrong.push(`${command}: exit code ${String(code)}\n${text}`);
    }
    assert.ok(wrong.length === 0, wrong.join("\n"));
  }
  const password = (): string => new URL(backend).password || "the backend has no password";

  it("has a row for every command that takes a cluster's name", () => {
    const named = program(() => Promise.resolve()).commands.filter((command) =>
      command.registeredArguments.some(
        (argument) => /^names?$/.test(argument.name()) && argument.description.includes("cluster"),
      ),
    );
    assert.ok(named.length > 10);
    assert.deepEqual(
      named.map((one) => one.name()).filter((verb) => !table.some(([row]) => row.startsWith(`${verb} `))),
      [],
    );
  });

  it("is listed, and has logs, on a machine that has never seen it", async () => {
    assert.match(await succeeds(bob.cli(["ls"])), new RegExp(`${name} +1.11.0 real +3/3 .* ssh`));
    assert.match(await succeeds(bob.cli(["logs", name, "master-1"])), /Elected as the leading master/);
  });

  it("shows a colleague's change in every command", async () => {
    await succeeds(bob.cli(["up", file(bob, 2)]));
    await assertAnswers("changed by a colleague");
  });

  it("is never called absent or unchanged while its backend is away @soak", async () => {
    const before = await objects();
    const { TEAM_BACKEND_STOP = "mv team away", TEAM_BACKEND_START = "mv away team" } = process.env;
    run("sh", "-c", `cd "$0" && ${TEAM_BACKEND_STOP}`, scratch.path);
    try {
      await assertAnswers("backend away");
    } finally {
      run("sh", "-c", `cd "$0" && ${TEAM_BACKEND_START}`, scratch.path);
    }
    assert.deepEqual(await objects(), before);
  });

  describe("and then @soak", function () {
    inOrder(this);

    it("is never called absent or unchanged with a wrong passphrase", async () => {
      const before = await objects();
      await assertAnswers("wrong passphrase", stranger);
      assert.deepEqual(await objects(), before);
    });

    it("is gone for every command once a colleague has removed it", async () => {
      await succeeds(bob.cli(["down", name]));
      assert.deepEqual(await everythingIn(lab), []);
      await assertAnswers("removed by a colleague");
    });

    it("is removed with a colleague's change, from the backend that it remembers without the password", async () => {
      // A machine that has the hosts' key only from the stack cannot look at them once the stack is gone.
      const shared = { PULUMI_CONFIG_PASSPHRASE: "shared" };
      await succeeds(stranger.cli(["up", "cluster.yaml"], shared));
      const record = path.join(ann.home, "state", "mesos-matrix", "stacks", name, "cluster.json");
      assert.ok(!readFileSync(record, "utf8").includes(password()));
      await succeeds(ann.cli(["down", name], { PULUMI_BACKEND_URL: "", PGPASSWORD: password() }));
      assert.deepEqual(await everythingIn(lab), []);
      assert.match((await stranger.cli(["status", name], shared)).stderr, gone[1]);
      const files = readdirSync(scratch.path, { recursive: true, withFileTypes: true });
      assert.deepEqual(
        files.filter((one) => one.isFile() && one.name.includes(name)),
        [],
      );
    });
  });
});
