import assert from "node:assert/strict";
import { readRecord } from "../../../core/records/cluster-record";
import {
  type FindOptions,
  hasMachines,
  type StackOfCluster,
  useStackOf,
} from "../../../core/inventory/find-stack";
import { recordedHosts, recordHosts, recordMadeHost } from "../../../core/records/host-record";
import { sshHostsOf } from "../../../core/model/host-moves";
import { backendOf, localBackend, nameInPulumi, useBackend } from "../../../core/pulumi/backend-choice";
import { requireKnown } from "../../../core/pulumi/failure";
import * as stackState from "../../../core/pulumi/stack-state";
import { hasCluster, type StackState } from "../../../core/pulumi/state";
import { replace } from "../../helpers/replace";
import { withEnv } from "../../helpers/with-env";
import { useFakeMachine } from "../fake/machine";
import * as c from "./fixtures";
import { removeStackFolder } from "../../../core/pulumi/stack-folder";
import type { ClusterRecord } from "../../../core/records/record-kinds";

const ours = c.planOf();
const theirs = c.planOf({ id: c.theirId });

describe("whether a stack has a cluster", () => {
  const component = (outputs: Record<string, unknown>): StackState => ({
    resources: [c.resource("mesos:cluster:MesosCluster", "c", { outputs })],
  });
  const cases: [what: string, StackState | undefined, expected: boolean][] = [
    ["a missing stack", undefined, false],
    ["a state without resources", {}, false],
    ["what a destroy leaves", c.emptyStack, false],
    ["a component that was refused", component({}), false],
    ["a component with a plan", component({ plan: ours }), true],
    ["an output for hostsFrom", component({ hosts: [] }), true],
    [
      "a resource of any provider",
      { resources: [...c.emptyStack.resources!, c.resource("my-mesos:x:Y", "y")] },
      true,
    ],
  ];
  for (const [what, state, expected] of cases)
    it(`is ${expected} for ${what}`, () => assert.equal(hasCluster({ state }), expected));

  it("is true for a damaged state, even without a copy", () => {
    assert.equal(hasCluster({ state: {}, copy: { file: undefined } }), true);
  });
});

describe("a stack and this machine's record", () => {
  const machines = useFakeMachine();

  async function read(state: StackState | undefined, backend = c.team): Promise<StackOfCluster> {
    if (state) machines.addStack(backend === c.cloud ? "acme/mesos-matrix/c" : "c", state, backend);
    return requireKnown(await useStackOf("c", { backend }));
  }

  it("belong together unless the stack has another cluster", async () => {
    machines.record(c.recordOf(ours));
    for (const state of [undefined, c.emptyStack, c.stateOf(ours)]) {
      const { record, stored } = await read(state);
      assert.deepEqual(
        [record?.name, stored.identity?.id, stored.ownIds.identities],
        ["c", c.ourId, [c.ourId]],
      );
      assert.equal(stored.plan?.labels["mesos-matrix.id"], c.ourId);
    }
    const { record, stored } = await read(c.stateOf(theirs, { withPlan: false }));
    assert.deepEqual([record, stored.plan, stored.ownIds.identities], [undefined, undefined, [c.theirId]]);
  });

  it("take the cluster's name from the plan, or else from the labels", async () => {
    const named = c.planOf({}, { name: "other" });
    const onlyPlan = { resources: c.stateOf(named).resources.slice(-1) };
    for (const state of [onlyPlan, c.stateOf(named, { withPlan: false })])
      assert.equal((await read(state)).cluster, "other");
    useBackend("other", undefined);
    assert.equal((await read(c.emptyStack)).cluster, "c");
  });

  it("recognise a cluster by the resources that an interrupted update left pending", async () => {
    const pending = c.stateOf(theirs, { withPlan: false }).resources.map((resource) => ({ resource }));
    const { stored } = await read({ pending_operations: [...pending, {}] });
    assert.deepEqual(stored.ownIds.identities, [c.theirId]);
  });

  const withoutId = c.stateOf(c.planOf({ id: undefined }));

  it("ask for the containers' ids of a cluster without an id only if the state has all of them", async () => {
    const { ownIds, doubts } = (await read(withoutId)).stored;
    assert.deepEqual([ownIds.dockerIds?.length, doubts], [3, []]);
    const pending = { ...withoutId, pending_operations: [{ resource: withoutId.resources[0]! }] };
    assert.equal((await read(pending)).stored.ownIds.dockerIds, undefined);
  });

  it("treat the copy of a damaged state like an interrupted update", async () => {
    replace(
      stackState,
      "readStack",
      () => ({ kind: "found", state: withoutId, copy: { file: "f" } }) as const,
    );
    const { stored } = await read(undefined);
    assert.deepEqual(
      [stored.interrupted, stored.backend, stored.ownIds.dockerIds],
      [true, c.team, undefined],
    );
    assert.match(stored.doubts.join(), /state is damaged/);
  });

  const inTeam = { stack: undefined, backend: `the backend ${c.team}`, isInService: false };
  const inCloud = { stack: undefined, backend: `the backend ${c.cloud}`, isInService: true };
  const stack = "beta/mesos-matrix/c";
  const cases: [
    what: string,
    Partial<ClusterRecord>,
    url: string,
    StackState | undefined,
    unseen?: object,
  ][] = [
    ["missing from its backend", { backend: c.team }, c.team, undefined, inTeam],
    ["empty in its backend", { backend: c.team }, c.team, c.emptyStack],
    ["empty in another backend", { backend: c.team }, "s3://other", c.emptyStack, inTeam],
    ["found in another backend", { backend: c.team }, "s3://other", c.stateOf(ours)],
    ["never created", { backend: c.team, hasStack: false }, c.team, undefined],
    ["missing, and its backend unknown", { backend: undefined }, c.team, undefined, inTeam],
    ["empty in an unrecorded organization", { backend: c.cloud }, c.cloud, c.emptyStack, inCloud],
    [
      "empty in another organization",
      { backend: c.cloud, stack },
      c.cloud,
      c.emptyStack,
      { ...inCloud, stack },
    ],
    [
      "empty under its recorded name",
      { backend: c.cloud, stack: "acme/mesos-matrix/c" },
      c.cloud,
      c.emptyStack,
    ],
  ];
  for (const [what, change, url, state, unseen] of cases)
    it(`${unseen ? "call" : "do not call"} a stack unseen that is ${what}`, async () => {
      machines.record(c.recordOf(ours, change));
      assert.deepEqual((await read(state, url)).unseen, unseen);
    });
});

describe("the search for a cluster's stack", () => {
  const machines = useFakeMachine();

  /** Returns the backend and whether it has the cluster, or else the reason. */
  async function search(options: FindOptions = {}): Promise<string> {
    const found = await useStackOf("c", options);
    if (found.kind === "unknown") return found.why;
    const other = found.otherBackend === undefined ? "" : `, not ${found.otherBackend}`;
    return `${hasCluster(found) ? "in" : "absent from"} ${found.stored.backend}${other}`;
  }

  describe("without a record", () => {
    beforeEach(() => machines.logIn(c.team));

    it("finds it in the backend of the login or in ours, and makes this process use that", async () => {
      assert.equal(await search(), "absent from local");
      machines.addStack("c", c.emptyStack);
      machines.addStack("c", c.stateOf(ours), c.team);
      assert.equal(await search(), `in ${c.team}`);
      assert.equal(backendOf("c"), c.team);
    });

    it("passes over an empty stack in the login's backend, but not in ours", async () => {
      machines.addStack("c", c.emptyStack, c.team);
      assert.equal(await search(), "absent from local");
      machines.addStack("c", c.emptyStack);
      assert.deepEqual(((await useStackOf("c")) as StackOfCluster).state, c.emptyStack);
    });

    it("refuses to choose between two clusters, unless it is given a backend", async () => {
      machines.addStack("c", c.stateOf(ours));
      machines.addStack("c", c.stateOf(theirs), c.team);
      assert.equal(
        await search(),
        `two backends have a stack c\nchoose one:\n  --backend ${c.team}\n  --backend '${localBackend()}'`,
      );
      assert.equal(await search({ backend: "local" }), "in local");
    });

    it("never calls a cluster absent that an unreadable backend may have", async () => {
      machines.unreadable = ["c"];
      assert.match(await search(), /^cannot read the stack c in the backend s3:\/\/team: access denied/);
      assert.match(
        await search({ toCreate: true, needsEveryBackend: true }),
        /denied\n.*\nif c is new.*--backend/,
      );
      assert.deepEqual(machines.warnings, []);
    });

    it("creates a cluster in our backend if the login's is unreadable, unless the user chose that one", async () => {
      machines.unreadable = ["c"];
      assert.equal(await search({ toCreate: true }), "absent from local");
      assert.match(machines.warnings.join(), /access denied[^]*using the local backend/);
      {
        using _ = withEnv({ PULUMI_BACKEND_URL: c.team });
        assert.match(await search({ toCreate: true }), /access denied/);
      }
      machines.enterProject("infra", `backend: { url: "${c.team}" }`);
      assert.match(await search({ toCreate: true }), /access denied/);
    });

    it("takes a missing folder for a new backend only if the cluster is to be created", async () => {
      const backend = `file://${machines.path}/unmounted/state`;
      assert.match(await search({ backend }), /its folder does not exist/);
      assert.equal(await search({ backend, toCreate: true }), `absent from ${backend}`);
    });

    it("lets this process reach the hosts of a colleague's cluster, whatever its stack is called", async () => {
      machines.addStack("dev", c.stateOf(c.planOf({}, c.onHostsSpec())), c.team);
      await useStackOf("dev");
      useBackend("dev", undefined);
      assert.deepEqual([recordedHosts("c").map(({ key }) => key), backendOf("c")], [["h1", "h2"], c.team]);
    });
  });

  describe("with a record", () => {
    const other = "s3://other";

    it("finds a cell's cluster whichever backend the shell selects, unless it is to be created there", async () => {
      using _ = withEnv({ PULUMI_BACKEND_URL: other });
      const record = c.recordOf(ours, { backend: c.team });
      const ofCell = { ...record, ownership: { ...record.ownership, owner: "a process" } };
      machines.record(ofCell);
      machines.addStack("c", c.stateOf(ours), c.team);
      assert.equal(await search(), `in ${c.team}`);
      assert.equal(await search({ toCreate: true }), `in ${c.team}, not ${c.team}`);
    });

    const cases: [what: string, recorded: StackState, requested: StackState, expected: string][] = [
      ["has the recorded cluster too", c.stateOf(ours), c.stateOf(ours), `in ${other}`],
      ["has another cluster", c.stateOf(ours), c.stateOf(theirs), `in ${other}, not ${c.team}`],
      ["has none", c.stateOf(ours), c.emptyStack, `in ${c.team}, not ${c.team}`],
      ["has the only cluster", c.emptyStack, c.stateOf(theirs), `in ${other}`],
      ["is as empty as the recorded one", c.emptyStack, c.emptyStack, `absent from ${other}`],
    ];
    for (const [what, recorded, requested, expected] of cases)
      it(`answers "${expected}" if the requested backend ${what}`, async () => {
        using _ = withEnv({ PULUMI_BACKEND_URL: other });
        machines.record(c.recordOf(ours, { backend: c.team }));
        machines.addStack("c", recorded, c.team);
        machines.addStack("c", requested, other);
        assert.equal(await search(), expected);
        assert.equal(readRecord("c")?.backend, c.team);
      });

    it("does not know the answer if either of the two backends is unreadable", async () => {
      using _ = withEnv({ PULUMI_BACKEND_URL: other });
      machines.record(c.recordOf(ours, { backend: c.team }));
      for (const url of [c.team, other]) {
        machines.unreadable = [url];
        assert.match(await search(), new RegExp(`^cannot read the stack c in the backend ${url}`));
      }
    });

    it("reads only the recorded backend, once", async () => {
      machines.logIn(other);
      machines.record(c.recordOf(ours, { backend: c.team }));
      for (const PULUMI_BACKEND_URL of [undefined, c.team]) {
        using _ = withEnv({ PULUMI_BACKEND_URL });
        machines.pulumiCalls = [];
        assert.equal(await search({ inPrograms: true }), `absent from ${c.team}`);
        assert.deepEqual(machines.pulumiCalls, ["stack export --stack c"]);
      }
    });

    it("does not take a backend that is no longer mounted for an empty one", async () => {
      const backend = `file://${machines.path}/unmounted/state`;
      machines.record(c.recordOf(ours, { backend }));
      assert.match(await search({ toCreate: true }), /its folder is missing or empty/);
      machines.record(c.recordOf(ours, { backend, hasStack: false }));
      assert.equal(await search(), `absent from ${backend}`);
    });

    it("prefers our backend if the record names none, and then completes the record", async () => {
      machines.logIn(c.team);
      machines.addStack("c", c.stateOf(ours), c.team);
      machines.addStack("c", c.stateOf(ours));
      machines.record(c.recordOf(ours, { backend: undefined, hasStack: undefined }));
      assert.equal(await search(), "in local");
      assert.deepEqual([readRecord("c")?.backend, readRecord("c")?.hasStack], ["local", true]);
    });

    it("searches the login's backend if the record names none, and ours lacks the stack", async () => {
      machines.logIn(c.team);
      machines.addStack("c", c.stateOf(ours), c.team);
      machines.record(c.recordOf(ours, { backend: undefined }));
      assert.equal(await search(), `in ${c.team}`);
      assert.equal(readRecord("c")?.backend, c.team);
    });

    it("records that the stack exists only once it has the cluster", async () => {
      machines.record(c.recordOf(ours, { hasStack: false, stack: "organization/mesos-matrix/c" }));
      for (const state of [c.emptyStack, c.stateOf(ours)]) {
        machines.addStack("c", state);
        await search();
        assert.equal(readRecord("c")?.hasStack, state !== c.emptyStack);
      }
    });

    it("finds a stack that was transferred to another organization by its cluster's id", async () => {
      machines.record(c.recordOf(ours, { backend: c.cloud, stack: "acme/mesos-matrix/c" }));
      machines.addStack("jane/mesos-matrix/c", c.stateOf(theirs), c.cloud);
      assert.equal(await search(), `absent from ${c.cloud}`);
      machines.addStack("moved/mesos-matrix/c", c.stateOf(ours), c.cloud);
      assert.equal(await search(), `in ${c.cloud}`);
      assert.equal(nameInPulumi("c"), "moved/mesos-matrix/c");
    });

    it("accepts any organization for a record that names none, or the recorded one if it is empty", async () => {
      using _ = withEnv({ PULUMI_STACK: "acme/c" });
      for (const stack of [undefined, "acme/mesos-matrix/c"]) {
        machines.record(c.recordOf(ours, { backend: c.cloud, stack }));
        assert.equal(await search(), `absent from ${c.cloud}`);
      }
    });

    it("does not apply what it says of its own backend to another one", async () => {
      machines.record(c.recordOf(ours, { backend: c.team }));
      const backend = `file://${machines.path}/unmounted/state`;
      assert.equal(await search({ backend, toCreate: true }), `absent from ${backend}`);
    });

    it("follows PULUMI_STACK to another organization only if that has the recorded cluster", async () => {
      machines.record(c.recordOf(ours, { backend: c.cloud, stack: "acme/mesos-matrix/c" }));
      machines.addStack("jane/mesos-matrix/c", c.stateOf(theirs), c.cloud);
      machines.addStack("moved/mesos-matrix/c", c.stateOf(ours), c.cloud);
      for (const owner of ["jane", "new"]) {
        using _ = withEnv({ PULUMI_STACK: `${owner}/c` });
        assert.match(
          await search(),
          new RegExp(`has the stack acme/.*PULUMI_STACK names ${owner}/.*\n.*unset`),
        );
      }
      using _ = withEnv({ PULUMI_STACK: "moved/c" });
      assert.equal(await search(), `in ${c.cloud}`);
      assert.deepEqual([nameInPulumi("c"), readRecord("c")?.stack], Array(2).fill("moved/mesos-matrix/c"));
    });
  });

  it("goes on among a program's stacks only if the CLI has neither a cluster nor a record", async () => {
    const owner = async (): Promise<string> => {
      const { program, stored } = (await useStackOf("c", { inPrograms: true })) as StackOfCluster;
      return `${program?.stack ?? "CLI"} ${stored.identity?.id}`;
    };
    machines.enterProject("infra");
    assert.equal(await owner(), "CLI undefined");
    machines.addStack("dev", c.stateOf(theirs), localBackend(), "infra");
    assert.equal(await owner(), `dev ${c.theirId}`);
    machines.record(c.recordOf(ours));
    assert.equal(await owner(), `CLI ${c.ourId}`);
    removeStackFolder("c");
    machines.addStack("c", c.stateOf(ours));
    assert.equal(await owner(), `CLI ${c.ourId}`);
  });

  it("knows that a cluster has machines from its record, its hosts or its state", () => {
    const remote = c.planOf({}, c.onHostsSpec());
    recordHosts(remote);
    const plain = { record: c.recordOf(remote), state: c.stateOf(remote) };
    const withNetwork = {
      resources: [...plain.state.resources, c.resource("gcp:compute/network:Network", "n")],
    };
    assert.equal(hasMachines("c", plain), false);
    assert.equal(hasMachines("c", { record: undefined, state: undefined }), false);
    assert.equal(hasMachines("c", { ...plain, record: c.poolRecord(undefined) }), true);
    assert.equal(hasMachines("c", { ...plain, state: withNetwork }), true);
    recordMadeHost("c", sshHostsOf(remote)[0]!, c.future);
    assert.equal(hasMachines("c", plain), true);
  });
});
