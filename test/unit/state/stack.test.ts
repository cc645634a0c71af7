import assert from "node:assert/strict";
import { existsSync, mkdirSync } from "node:fs";
import * as path from "node:path";
import { mock } from "node:test";
import { LocalWorkspace, PulumiCommand } from "@pulumi/pulumi/automation";
import { projectStack } from "../../../automation/preview/project-stack";
import { recordProgramPlace, recordProgramPlan } from "../../../core/records/program-record";
import { backendOf, localBackend, nameInPulumi, useBackend } from "../../../core/pulumi/backend-choice";
import { locateStack, searchedBackends } from "../../../core/pulumi/locate-stack";
import { findStack, openStack } from "../../../core/pulumi/stack";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import * as stacks from "../../../core/pulumi/stack-state";
import { withEnv } from "../../helpers/with-env";
import { useFakeMachine } from "../fake/machine";
import { replace } from "../../helpers/replace";
import * as c from "./fixtures";
import * as fullDisk from "../../../core/system/full-disk";
import * as stackLock from "../../../core/pulumi/stack-lock";
import { json } from "../fake/docker";

type StackQuery = Parameters<typeof locateStack>[1];

const state = c.stateOf(c.planOf());
const known = { name: "c", state };

describe("opening a stack", () => {
  const machines = useFakeMachine();
  const open = (): ReturnType<typeof openStack> => openStack("c", () => Promise.resolve());
  let created: string[];
  let environment: Disposable;

  beforeEach(() => {
    created = [];
    // The CLI is remembered for each root, and this one must not reach other tests.
    environment = withEnv({ MESOS_MATRIX_PULUMI_ROOT: machines.path });
    mock.method(PulumiCommand, "get", () => Promise.resolve({ run: () => Promise.resolve() }));
    const createStack = (name: string): Promise<number> => Promise.resolve(created.push(name));
    mock.method(LocalWorkspace, "create", (options: object) => Promise.resolve({ ...options, createStack }));
    useBackend("c", c.team);
  });
  afterEach(() => environment[Symbol.dispose]());

  it("creates it only if Pulumi says that there is none", async () => {
    assert.equal(await findStack("c"), undefined);
    assert.deepEqual([(await open()).existed, created], [false, ["c"]]);
    machines.addStack("c", state, c.team);
    const { stack, existed } = await open();
    assert.deepEqual([existed, created, stack.workspace.envVars.PULUMI_BACKEND_URL], [true, ["c"], c.team]);
    assert.equal((await findStack("c"))?.name, "c");
  });

  it("takes an unreadable stack neither for a new one nor for a missing one", async () => {
    machines.unreadable = ["c"];
    await assert.rejects(open(), /^PreconditionError: cannot read the stack c in the backend s3:\/\/team/);
    await assert.rejects(findStack("c"), /^PreconditionError: cannot read the stack c/);
    await assert.rejects(projectStack("c", machines.enterProject("infra")), /cannot read the stack c/);
    assert.deepEqual(created, []);
  });

  it("refuses a stack that another process has locked", async () => {
    useBackend("c", undefined);
    machines.file("mesos-matrix/pulumi/.pulumi/locks/organization/mesos-matrix/c/a.json", "");
    await assert.rejects(open(), /is working on the stack c/);
    assert.deepEqual(created, []);
  });

  it("goes on with the full name of a stack that it has created in Pulumi Cloud", async () => {
    useBackend("c", c.cloud);
    machines.on(/^pulumi stack --show-name/, () =>
      created.length > 0 ? { stdout: "jane/mesos-matrix/c" } : undefined,
    );
    assert.equal((await open()).stack.name, "jane/mesos-matrix/c");
    assert.deepEqual([backendOf("c"), nameInPulumi("c")], [c.cloud, "jane/mesos-matrix/c"]);
  });

  it("does not call a project's stack missing while its cluster runs and Pulumi Cloud hides it", async () => {
    const folder = machines.enterProject("infra");
    const plan = c.planOf();
    recordProgramPlan(plan);
    recordProgramPlace("c", { folder, stack: "acme/infra/dev", backend: c.cloud });
    assert.equal(await projectStack("dev", folder), undefined);
    machines.engines.local = c.objectsOf(plan);
    await assert.rejects(projectStack("dev", folder), /c may still run, but this login does not see/);
    for (const other of ["prod", "jane/dev"]) assert.equal(await projectStack(other, folder), undefined);
    machines.addStack("dev", state, localBackend(), "infra");
    assert.equal((await projectStack("dev", folder))?.name, "dev");
  });
});

describe("the backends in which a stack is searched", () => {
  const machines = useFakeMachine();
  const located = async (query: StackQuery = {}): Promise<string> => {
    const answer = await locateStack("c", query);
    if (answer.kind !== "found") return answer.kind;
    return `${answer.stack.name} in ${answer.stack.url}${answer.stack.isAlsoLocal ? " and ours" : ""}`;
  };

  it("are the requested one alone, or else the project's or the login's before ours", async () => {
    assert.deepEqual(await searchedBackends(), [localBackend()]);
    machines.logIn(localBackend());
    assert.deepEqual(await searchedBackends(), [localBackend()]);
    for (const login of [c.cloud, "s3://team?region=eu-west-1"]) {
      machines.logIn(login);
      assert.deepEqual(await searchedBackends(), [login, localBackend()]);
    }
    const folder = machines.enterProject("infra", "backend: { url: file://state }");
    assert.deepEqual(await searchedBackends(), [`file://${folder}/state`, localBackend()]);
    using _ = withEnv({ PULUMI_BACKEND_URL: c.team });
    assert.deepEqual(await searchedBackends(), [c.team]);
  });

  it("include a self-hosted service, whose address pulumi whoami does not show", async () => {
    machines.logIn(c.cloud);
    machines.on(/^pulumi whoami/, json({ url: "" }));
    machines.on(/^pulumi about/, json({ backend: { name: c.cloud } }));
    assert.deepEqual(await searchedBackends(), [c.cloud, localBackend()]);
  });

  it("include ours if the login is broken, but not if the project's backend is", async () => {
    machines.logIn(c.team);
    machines.unreadable = [c.team];
    assert.equal(await located(), "unknown");
    machines.addStack("c", state);
    assert.equal(await located(), `c in ${localBackend()}`);
    assert.match(machines.warnings.join(), /access denied[^]*using the one in the local backend$/);
    machines.enterProject("infra", `backend: { url: "${c.team}" }`);
    assert.equal(await located(), "unknown");
  });

  it("report a second stack of that name in ours", async () => {
    machines.logIn(c.team);
    machines.addStack("c", state, c.team);
    assert.equal(await located(), `c in ${c.team}`);
    machines.addStack("c", c.emptyStack);
    assert.equal(await located(), `c in ${c.team} and ours`);
  });

  it("give the only stack of that name in Pulumi Cloud, or the default organization's, and never guess", async () => {
    const inCloud = (): Promise<string> => located({ url: c.cloud });
    assert.equal(await inCloud(), "absent");
    machines.addStack("acme/mesos-matrix/c", state, c.cloud);
    assert.deepEqual([await inCloud(), machines.warnings], [`acme/mesos-matrix/c in ${c.cloud}`, []]);
    machines.addStack("other/mesos-matrix/c", state, c.cloud);
    const several = "several organizations have a stack c: acme/mesos-matrix/c, other/mesos-matrix/c";
    assert.deepEqual(await locateStack("c", { url: c.cloud }), {
      kind: "unknown",
      why: `${several}\nchoose one with PULUMI_STACK=acme/mesos-matrix/c`,
    });
    machines.addStack("jane/mesos-matrix/c", state, c.cloud);
    assert.equal(await inCloud(), `jane/mesos-matrix/c in ${c.cloud}`);
    assert.match(
      machines.warnings.join(),
      /^several organizations .*\nusing jane\/mesos-matrix\/c; to choose/,
    );
    machines.unreadable = ["--show-name"];
    assert.match(
      JSON.stringify(await locateStack("c", { url: c.cloud })),
      /cannot read the stack c .*check your login/,
    );
    assert.equal(machines.warnings.length, 1);
    const lookUps = new Set(machines.pulumiCalls.filter((call) => !call.includes("export")));
    assert.deepEqual(
      [...lookUps],
      [
        "stack ls --json --fully-qualify-stack-names",
        "stack --show-name --fully-qualify-stack-names --stack c",
      ],
    );
  });

  it("need no Pulumi for our project's stack in ours, nor for an organization's stack in a bucket", async () => {
    const folder = machines.enterProject("mesos-matrix");
    machines.addStack("c", state);
    assert.equal(await located({ folder }), `c in ${localBackend()}`);
    assert.deepEqual(await locateStack("acme/c", { url: c.team }), { kind: "absent" });
    assert.deepEqual(machines.pulumiCalls, []);
    assert.deepEqual(await locateStack("Not_a.Cluster", { folder }), { kind: "absent" });
    assert.equal(machines.pulumiCalls.length, 1);
  });

  it("do not let a namesake in another organization replace a recorded stack, or an unreadable one", async () => {
    const recorded = "acme/mesos-matrix/c";
    const query: StackQuery = {
      url: c.cloud,
      recorded,
      isProven: ({ resources = [] }) => resources.length > 1,
    };
    machines.addStack("jane/mesos-matrix/c", c.emptyStack, c.cloud);
    machines.addStack("jane/mesos-matrix/other", state, c.cloud);
    assert.equal(await located(query), "absent");
    assert.equal(await located({ url: c.cloud, recorded }), "absent");
    machines.addStack("moved/mesos-matrix/c", state, c.cloud);
    assert.equal(await located(query), `moved/mesos-matrix/c in ${c.cloud}`);
    for (const unreadable of [recorded, "ls", "jane/mesos-matrix/c"]) {
      machines.unreadable = [unreadable];
      assert.equal(await located(query), "unknown", unreadable);
    }
  });
});

describe("the commands that change a stack", () => {
  const machines = useFakeMachine();
  const unattended = "--yes --skip-preview --suppress-outputs";

  /** Puts the stack into a backend, and returns the file that stands for its backups if that is a folder. */
  function inBackend(kind: "ours" | "a folder" | "a bucket" | "Pulumi Cloud"): string {
    const folder = kind === "ours" ? "mesos-matrix/pulumi" : "shared";
    const urls = {
      ours: localBackend(),
      "a folder": `file://${machines.path}/shared`,
      "a bucket": c.team,
      "Pulumi Cloud": c.cloud,
    };
    useBackend("c", urls[kind]);
    machines.addStack("c", state, urls[kind]);
    return machines.file(`${folder}/.pulumi/backups/mesos-matrix/c/1.json`, "{}");
  }

  for (const [kind, isLocal, options] of [
    ["ours", true, "--parallel 64"],
    ["a bucket", true, "--parallel 64"],
    ["a folder", true, "--parallel 64 --remove"],
    ["a folder", false, "--continue-on-error"],
  ] as const)
    it(`destroy a ${isLocal ? "local" : "remote"} cluster in ${kind} with ${options}`, async () => {
      const backup = inBackend(kind);
      const removes = options.endsWith("--remove");
      assert.equal(await (isLocal ? stacks.destroyStack(known, true) : stacks.destroyStack(known)), removes);
      assert.deepEqual(machines.pulumiCalls, [`destroy ${unattended} ${options} --stack c`]);
      assert.equal(existsSync(backup), !removes);
    });

  for (const [kind, isDamaged, call] of [
    ["ours", false, undefined],
    ["a folder", true, undefined],
    ["a folder", false, "stack rm --yes --force --remove-backups --stack c"],
    ["a bucket", true, "stack rm --yes --force --remove-backups --stack c"],
    ["Pulumi Cloud", false, "stack rm --yes --force --stack c"],
  ] as const)
    it(`delete ${isDamaged ? "a damaged" : "an intact"} stack in ${kind} ${call ? "with" : "without"} Pulumi`, async () => {
      replace(fullDisk, "isNearlyFull", () => false);
      const backup = inBackend(kind);
      await (isDamaged ? stacks.removeStack(known, true) : stacks.removeStack(known));
      assert.deepEqual([machines.pulumiCalls[0], existsSync(backup)], [call, call !== undefined]);
      assert.equal(stacks.privateState("c"), undefined);
    });

  it("delete a stack without Pulumi if the backend's disk is full", async () => {
    replace(fullDisk, "isNearlyFull", (folder) => folder.includes("shared"));
    const backup = inBackend("a folder");
    await stacks.removeStack(known);
    assert.deepEqual([machines.pulumiCalls, existsSync(backup)], [[], false]);
  });

  it("take a stack that is gone for deleted, but not one that Pulumi refuses", async () => {
    useBackend("c", c.team);
    await stacks.removeStack(known);
    machines.unreadable = ["c"];
    await assert.rejects(stacks.removeStack(known), /access denied/);
  });

  it("claim a stack by a refresh of nothing, which drops pending creations only on request", async () => {
    inBackend("a bucket");
    await stacks.claimStack(known);
    await stacks.claimStack(known, true);
    const refresh = `refresh ${unattended} --target **::no-such-resource`;
    assert.deepEqual(machines.pulumiCalls, [
      `${refresh} --stack c`,
      `${refresh} --clear-pending-creates --stack c`,
    ]);
  });

  it("import an edited or restored state, and nothing if the edit changes nothing", async () => {
    inBackend("a bucket");
    assert.equal(await stacks.editState(known, () => undefined), false);
    await stacks.migrateState(known);
    assert.deepEqual(machines.pulumiCalls, ["stack export --stack c"]);
    assert.equal(
      await stacks.editState(known, ({ resources = [] }) => ({ resources: resources.slice(-1) })),
      true,
    );
    assert.equal((await stacks.exportState("c")).deployment.resources?.length, 1);
    await stacks.restoreState(known);
    assert.deepEqual(await stacks.exportState("c"), { version: 3, deployment: state });
  });

  it("point a command at this installation if its helper program is gone", async () => {
    const interpreter = ["/gone/node", "/gone/dist/core/readiness/main.js"];
    const old = { resources: [c.resource("command:local:Command", "c/ready", { inputs: { interpreter } })] };
    useBackend("c", c.team);
    machines.addStack("c", old, c.team);
    await stacks.migrateState({ name: "c", state: old });
    assert.deepEqual(machines.pulumiCalls, ["stack export --stack c", "stack import --stack c"]);
    const [command] = (await stacks.exportState("c")).deployment.resources!;
    assert.deepEqual(command?.inputs?.interpreter, [
      process.execPath,
      require.resolve("../../../core/readiness/main"),
    ]);
  });

  it("may cancel a dead process's lock on the CLI's stack, but never on a program's", async () => {
    inBackend("a bucket");
    replace(stackLock, "withStackLock", (_, _run, cancel) => cancel?.());
    await stacks.restoreState(known);
    await stacks.restoreState({
      ...known,
      program: { folder: machines.enterProject("mesos-matrix"), project: "mesos-matrix", stack: "c" },
    });
    assert.deepEqual(machines.pulumiCalls, ["cancel --yes --stack c", "stack import --stack c"]);
  });

  it("edit a program's stack in its own project, without creating a folder for it", async () => {
    const program = { folder: machines.enterProject("infra"), project: "infra", stack: "dev" };
    useBackend("c", c.team);
    machines.addStack("dev", state, c.team, "infra");
    await stacks.editState({ ...known, program }, () => ({}));
    assert.deepEqual((await stacks.exportState("c", program)).deployment, {});
    assert.ok(!existsSync(stackFolder("c")));
  });
});

describe("reading a backend in a folder", () => {
  const machines = useFakeMachine();

  it("needs no Pulumi for ours, and takes it for empty before its first use", async () => {
    assert.deepEqual(await stacks.listStacks(localBackend()), []);
    assert.equal((await stacks.readStack("c", localBackend(), { wasUsed: true })).kind, "absent");
    machines.addStack("c", state);
    machines.file("mesos-matrix/pulumi/.pulumi/stacks/mesos-matrix/c.json.bak", "{}");
    assert.deepEqual(await stacks.listStacks(localBackend()), [{ name: "c", current: false }]);
    assert.deepEqual(await stacks.readStack("c", localBackend()), { kind: "found", state });
    assert.deepEqual(stacks.privateState("c"), state);
    assert.equal((await stacks.readStack("other", localBackend())).kind, "absent");
    assert.deepEqual(machines.pulumiCalls, []);
  });

  it("leaves any other to Pulumi, once its folder exists", async () => {
    const url = `file://${machines.path}/shared`;
    assert.match(
      JSON.stringify(await stacks.listStacks(url)),
      /cannot read the stacks in .*folder does not exist/,
    );
    mkdirSync(path.join(machines.path, "shared"));
    machines.addStack("c", state, url);
    assert.equal((await stacks.readStack("c", url)).kind, "found");
    machines.file("shared/.pulumi/stacks/mesos-matrix/c.json", { checkpoint: {} });
    assert.deepEqual(await stacks.readStack("c", url), { kind: "found", state });
    useBackend("c", url);
    assert.equal(stacks.privateState("c"), undefined);
  });

  it("offers the newest intact copy of a state that was cut off, or else an empty one", async () => {
    const base = "mesos-matrix/pulumi/.pulumi";
    const copy = (name: string, latest: object): string =>
      machines.file(`${base}/backups/mesos-matrix/c/${name}`, { checkpoint: { latest } });
    machines.file(`${base}/stacks/mesos-matrix/c.json`, "{");
    machines.fail(/^pulumi/, "error: unexpected end of JSON input");
    assert.deepEqual(await stacks.readStack("c", localBackend()), {
      kind: "found",
      state: {},
      copy: { file: undefined },
    });
    const newest = { manifest: { time: c.future } };
    const file = copy("1.json", newest);
    copy("0.json", newest);
    copy("2.json", { manifest: { time: c.past } });
    copy("3.json", {});
    assert.deepEqual(await stacks.readStack("c", localBackend()), {
      kind: "found",
      state: newest,
      copy: { file },
    });
    assert.equal((await stacks.readStack("c", c.team)).kind, "unknown");
  });

  it("offers no copy of a damaged state if Pulumi fails for another reason", async () => {
    machines.file("mesos-matrix/pulumi/.pulumi/stacks/mesos-matrix/c.json", "{");
    machines.unreadable = ["c"];
    assert.equal((await stacks.readStack("c", localBackend())).kind, "unknown");
  });
});
