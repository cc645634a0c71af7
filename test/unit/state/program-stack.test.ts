import assert from "node:assert/strict";
import { existsSync, mkdirSync } from "node:fs";
import { ownPlace, recordOwnPlace } from "../../../components/program/own-place";
import { useStackOf } from "../../../core/inventory/find-stack";
import * as record from "../../../core/records/program-record";
import {
  clusterInStack,
  findInPrograms,
  type InProgram,
  onlyMatch,
} from "../../../core/inventory/program-stack";
import { localBackend } from "../../../core/pulumi/backend-choice";
import type { Search } from "../../../core/pulumi/locate-stack";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import type { StackState } from "../../../core/pulumi/state";
import { withEnv } from "../../helpers/with-env";
import { useFakeMachine } from "../fake/machine";
import * as c from "./fixtures";

const plan = c.planOf();
const state = c.stateOf(plan);
const another = c.stateOf(c.planOf({ id: c.theirId }, { name: "other" }));
const absent = { kind: "absent" } as const;
const unknown = { kind: "unknown", why: "access denied" } as const;

describe("a cluster in a program's stack", () => {
  const project = { folder: "/infra", name: "infra", backend: undefined };
  const read = (stackState: StackState): Search<InProgram> =>
    clusterInStack("c", project, { kind: "found", stack: { name: "dev", url: c.team, state: stackState } });

  it("has its own resources and those of its machines, but no other cluster's", () => {
    const own = [
      ...state.resources,
      c.resource("command:local:Command", "c/ready"),
      c.resource("gcp:compute/instance:Instance", "c-hosts/h1"),
      { ...state.resources[0]!, urn: "urn:pulumi:dev::p::docker:index/volume:Volume::unprefixed" },
    ];
    assert.deepEqual(read({ resources: [...another.resources, ...c.emptyStack.resources!, ...own] }), {
      kind: "found",
      stack: {
        program: { folder: "/infra", project: "infra", stack: "dev" },
        url: c.team,
        state: { resources: own },
      },
    });
  });

  it("is shown by its plan or by its labels", () => {
    assert.equal(read({ resources: state.resources.slice(-1) }).kind, "found");
    assert.equal(read(c.stateOf(plan, { withPlan: false })).kind, "found");
    assert.deepEqual([read(another), read({})], [absent, absent]);
  });

  it("is not absent if the stack is unreadable", () => {
    assert.deepEqual(clusterInStack("c", project, unknown), unknown);
  });

  const inStack = (stack: string): Search<InProgram> => ({
    kind: "found",
    stack: { program: { folder: "/infra", project: "infra", stack }, url: c.team, state },
  });
  const ambiguous = {
    kind: "unknown",
    why: "the stacks a, b each have a cluster c\nchoose one with PULUMI_STACK",
  };
  const cases: [what: string, answers: Search<InProgram>[], expected: object][] = [
    ["absent if there are no stacks", [], absent],
    ["absent if every stack lacks it", [absent, absent], absent],
    ["unknown if one stack is unreadable", [absent, unknown], unknown],
    ["found in the only stack that shows it", [unknown, inStack("a"), absent], inStack("a")],
    ["unknown if two stacks have it", [inStack("a"), absent, inStack("b")], ambiguous],
  ];
  for (const [what, answers, expected] of cases)
    it(`is ${what}`, () => assert.deepEqual(onlyMatch("c", answers), expected));
});

describe("the place that a program records for its stack", () => {
  const cases: [
    what: string,
    stack: string,
    Parameters<typeof ownPlace>[2],
    isGiven: boolean,
    backend?: string,
  ][] = [
    ["a bucket", "organization/infra/dev", c.team, false, c.team],
    ["Pulumi Cloud", "acme/infra/dev", c.cloud, false, c.cloud],
    [
      "a database, without its password",
      "organization/infra/dev",
      "postgres://u:p@db/s",
      true,
      "postgres://u@db/s",
    ],
    ["a login that cannot have the stack", "acme/infra/dev", c.team, false],
    ["a given backend, whatever the stack's name", "acme/infra/dev", c.team, true, c.team],
    ["an unreadable login", "organization/infra/dev", unknown, false],
  ];
  for (const [what, stack, url, isGiven, backend] of cases)
    it(`has ${backend === undefined ? "no backend" : "the backend"} for ${what}`, () => {
      const name = stack.startsWith("acme") ? stack : "dev";
      assert.deepEqual(ownPlace("/infra", stack, url, isGiven), { folder: "/infra", stack: name, backend });
    });
});

describe("the search among a project's stacks", () => {
  const machines = useFakeMachine();
  let folder: string;
  beforeEach(() => {
    machines.logIn(c.team);
    folder = machines.enterProject("infra");
  });

  async function search(): Promise<string> {
    const answer = await findInPrograms("c");
    if (answer.kind === "found") return `${answer.stack.program.stack} in ${answer.stack.url}`;
    return answer.kind === "unknown" ? answer.why : answer.kind;
  }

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
    assert.equal((await useStackOf("c", { inPrograms: true })).kind, "unknown");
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
    for (const name of ["c", "dev"]) machines.addStack(name, state, c.team);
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

  it("lets a running program record the backend of its environment, or else of the login", async () => {
    await recordOwnPlace("c", "organization/infra/dev");
    assert.deepEqual(record.programPlace("c"), { folder, stack: "dev", backend: c.team });
    await recordOwnPlace("c", "acme/infra/dev");
    assert.equal(record.programPlace("c")?.backend, undefined);
    using _ = withEnv({ PULUMI_BACKEND_URL: localBackend() });
    await recordOwnPlace("c", "acme/infra/dev");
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
