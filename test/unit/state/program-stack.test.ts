import assert from "node:assert/strict";
import { existsSync, mkdirSync } from "node:fs";
import { recordOwnPlace } from "../../../components/program/own-place";
import { useStackOf } from "../../../core/inventory/find-stack";
import * as record from "../../../core/records/program-record";
import { localBackend } from "../../../core/pulumi/backend-choice";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import type { StackState } from "../../../core/pulumi/state";
import { withEnv } from "../../helpers/with-env";
import { useFakeMachine } from "../fake/machine";
import * as c from "./fixtures";

const plan = c.planOf();
const state = c.stateOf(plan);
const another = c.stateOf(c.planOf({ id: c.theirId }, { name: "other" }));

describe("the search among a project's stacks", () => {
  const machines = useFakeMachine();
  let folder: string;
  beforeEach(() => {
    machines.logIn(c.team);
    folder = machines.enterProject("infra");
  });

  async function search(): Promise<string> {
    const found = await useStackOf("c", { inPrograms: true });
    if (found.kind === "unknown") return found.why;
    if (found.program !== undefined) return `${found.program.stack} in ${found.stored.backend}`;
    return found.unseen === undefined ? "absent" : "unseen";
  }

  it("returns the cluster's resources and those of its machines, but no other cluster's", async () => {
    const own = [
      ...state.resources,
      c.resource("command:local:Command", "c/ready"),
      c.resource("gcp:compute/instance:Instance", "c-hosts/h1"),
      { ...state.resources[0]!, urn: "urn:pulumi:dev::p::docker:index/volume:Volume::unprefixed" },
    ];
    machines.addStack(
      "dev",
      { resources: [...another.resources, ...c.emptyStack.resources!, ...own] },
      c.team,
      "infra",
    );
    const answer = await useStackOf("c", { inPrograms: true });
    assert.ok(answer.kind === "read");
    assert.deepEqual(
      answer.state?.resources?.map(({ urn }) => urn),
      own.map(({ urn }) => urn),
    );
  });

  const found = `a in ${c.team}`;
  for (const [what, stacks, expected] of [
    ["finds nothing without stacks", {}, "absent"],
    ["finds nothing in empty stacks or another cluster's", { a: {}, b: another }, "absent"],
    ["finds a cluster by its plan", { a: { resources: state.resources.slice(-1) } }, found],
    ["finds a cluster by its labels", { a: c.stateOf(plan, { withPlan: false }) }, found],
    ["takes the only stack that shows the cluster", { secret: state, a: state, b: {} }, found],
    [
      "does not choose between two stacks",
      { a: state, d: {}, b: state },
      "the stacks a, b each have a cluster c\nchoose one with PULUMI_STACK",
    ],
  ] as const)
    it(what, async () => {
      machines.unreadable = ["secret"];
      for (const [name, one] of Object.entries<StackState>(stacks))
        machines.addStack(name, one, c.team, "infra");
      assert.equal(await search(), expected);
    });

  it("records where it found the cluster, and finds it there from any folder", async () => {
    machines.addStack("dev", another, c.team, "infra");
    assert.equal(await search(), "absent");
    machines.addStack("prod", state, c.team, "infra");
    assert.equal(await search(), `prod in ${c.team}`);
    assert.deepEqual(record.programPlace("c"), { folder, project: "infra", stack: "prod", backend: c.team });
    machines.logIn("s3://other");
    process.chdir(machines.path);
    assert.equal(await search(), `prod in ${c.team}`);
    machines.unreadable = ["prod"];
    assert.match(await search(), /^cannot read the stack prod/);
  });

  it("does not call a cluster absent if any stack, or their list, is unreadable", async () => {
    machines.addStack("prod", state, c.team, "infra");
    for (const unreadable of ["c", "prod", "ls"]) {
      machines.unreadable = [unreadable];
      assert.match(await search(), /^cannot read the stack.*access denied/, unreadable);
    }
    machines.unreadable = ["prod"];
    assert.equal((await useStackOf("c")).kind, "read");
  });

  it("prefers PULUMI_STACK, then the recorded stack, then the one with the cluster's name", async () => {
    for (const name of ["a", "b", "c"]) machines.addStack(name, state, c.team, "infra");
    record.recordProgramPlace("c", { folder: "/another/project", stack: "b", backend: c.team });
    assert.equal(await search(), `c in ${c.team}`);
    record.recordProgramPlace("c", { folder, stack: "b", backend: undefined });
    {
      using _ = withEnv({ PULUMI_STACK: "a" });
      assert.equal(await search(), `a in ${c.team}`);
      assert.deepEqual(record.programPlace("c"), { folder, stack: "b" }, "a look elsewhere records nothing");
    }
    assert.equal(await search(), `b in ${c.team}`);
    assert.equal(record.programPlace("c")?.backend, c.team);
  });

  it("passes over the CLI's stacks in our own project, which have no config there", async () => {
    machines.enterProject("mesos-matrix");
    for (const name of ["cli", "dev"]) machines.addStack(name, state, c.team);
    assert.equal(await search(), "absent");
    machines.file("mesos-matrix/Pulumi.dev.yaml", "");
    assert.equal(await search(), `dev in ${c.team}`);
  });

  it("calls a recorded stack unseen if Pulumi Cloud does not show it, and absent in a bucket", async () => {
    record.recordProgramPlace("c", { folder, stack: "dev", backend: c.team });
    assert.equal(await search(), "absent");
    for (const backend of [c.cloud, undefined]) {
      record.recordProgramPlace("c", { folder, stack: "acme/infra/dev", backend });
      const where = backend === undefined ? "Pulumi Cloud" : `the backend ${backend}`;
      const found = await useStackOf("c", { inPrograms: true });
      assert.deepEqual(found.kind === "read" && found.unseen, {
        stack: "acme/infra/dev",
        backend: where,
        isInService: true,
      });
    }
  });

  const bucketStack = "organization/infra/dev";
  const places: [
    what: string,
    stack: string,
    backend: { login?: string; given?: string },
    recorded?: string,
  ][] = [
    ["a bucket", bucketStack, { login: c.team }, c.team],
    ["Pulumi Cloud", "acme/infra/dev", { login: c.cloud }, c.cloud],
    ["a database, without its password", bucketStack, { given: "postgres://u:p@db/s" }, "postgres://u@db/s"],
    ["a login that cannot have the stack", "acme/infra/dev", { login: c.team }],
    ["a given backend, whatever the stack's name", "acme/infra/dev", { given: c.team }, c.team],
    ["an unreadable login", bucketStack, {}],
  ];
  for (const [what, stack, { login, given }, backend] of places)
    it(`lets a program record ${backend === undefined ? "no backend" : "the backend"} for ${what}`, async () => {
      if (login === undefined) machines.unreadable = [c.team];
      else machines.logIn(login);
      using _ = withEnv({ PULUMI_BACKEND_URL: given });
      await recordOwnPlace("c", stack);
      const name = stack === bucketStack ? "dev" : stack;
      assert.deepEqual({ backend: undefined, ...record.programPlace("c") }, { folder, stack: name, backend });
    });

  it("lets a program record the private backend without its path", async () => {
    using _ = withEnv({ PULUMI_BACKEND_URL: localBackend() });
    await recordOwnPlace("c", bucketStack);
    assert.equal(record.programPlace("c")?.backend, "local");
  });
});

describe("this machine's record of a program's cluster", () => {
  const machines = useFakeMachine();

  it("keeps the plan, the place and the registry until it is forgotten", () => {
    const place = { folder: "/infra", stack: "dev", backend: c.team };
    const read = (): unknown[] => [
      record.programClusterNames(),
      record.programPlan("c")?.cluster,
      record.programPlace("c"),
      record.programRegistry("c"),
    ];
    record.recordProgramRegistry("c", "registry.invalid");
    record.recordProgramPlan(plan);
    record.recordProgramPlace("c", place);
    assert.deepEqual(read(), [["c"], "c", place, "registry.invalid"]);
    for (const _ of [1, 2]) record.recordProgramRegistry("c", undefined);
    assert.equal(record.programRegistry("c"), undefined);
    for (const _ of [1, 2]) record.deleteProgramPlan("c");
    assert.deepEqual(read(), [[], undefined, undefined, undefined]);
  });

  it("ignores a plan that is damaged or of another schema", () => {
    for (const content of ["{", { ...plan, schema: 2 }]) {
      machines.file("mesos-matrix/programs/c/plan.json", content);
      assert.equal(record.programPlan("c"), undefined);
    }
  });

  it("neither reads nor deletes anything for a name that leads out of its folder", () => {
    const file = machines.file("mesos-matrix/x/plan.json", plan);
    assert.equal(record.programPlan("../x"), undefined);
    record.deleteProgramPlan("../x");
    assert.ok(existsSync(file));
  });

  it("has the cluster's temporary files, unless the CLI has a stack of that name", () => {
    assert.equal(record.workFolder("c"), stackFolder("c"));
    record.recordProgramPlan(plan);
    assert.match(record.accessFolder("c"), /\/programs\/c\/access$/);
    mkdirSync(stackFolder("c"), { recursive: true });
    assert.equal(record.workFolder("c"), stackFolder("c"));
  });
});
