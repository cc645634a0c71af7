// test/integration/stored.test.ts uses real Pulumi.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { resourceArgs, type ResourceArgs } from "../../../components/cluster-args";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { planOf, specOf } from "../plan/edits";
import { onHosts, ownership } from "../plan/requests";
import { plannedCluster } from "../../../components/cluster";
import * as hostRecord from "../../../core/records/host-record";
import { graphOf, type MockStack, type Registered } from "../../helpers/resource-graph";

const preparedFor = (settings: object) => ({ spec: specOf(settings), ownership, plan: planOf(settings) });

async function argsOf(settings: object, isOwn: boolean, stack: MockStack = {}) {
  let args!: ResourceArgs;
  const program = async (): Promise<void> =>
    void (args = await resourceArgs(preparedFor(settings), isOwn ? {} : undefined));
  const graph = await graphOf(program, {}, undefined, stack);
  return { args, removesKeys: graph.some(({ name }) => name === "keys") };
}

/** The resources that an update leaves in the stack. */
function stackAfter(
  settings: object,
  change: Partial<ResourceArgs> = {},
  options = {},
): Promise<Registered[]> {
  return graphOf(
    async () =>
      void plannedCluster("test", { ...(await resourceArgs(preparedFor(settings))), ...change }, options),
  );
}

describe("the arguments of a cluster's resources", () => {
  const machine = useFakeMachine("test");

  for (const [title, settings, isOwn, isPreview, expected] of [
    ["only record the hosts of the CLI's stack", onHosts(1, 2, 3), false, false, [3, false, false]],
    ["link the installation for a user's stack", {}, true, false, [0, true, false]],
    ["let its destroy remove the TLS keys", { tls: true }, true, false, [0, true, true]],
    ["let it remove the ssh keys", onHosts(1, 2, 3), true, false, [3, true, true]],
    ["write nothing in a preview", onHosts(1, 2, 3), true, true, [0, false, true]],
  ] as const)
    it(title, async () => {
      const { removesKeys } = await argsOf(settings, isOwn, { isPreview });
      const isLinked = existsSync(machine.at("mesos-matrix/installation"));
      assert.deepEqual([hostRecord.recordedHosts("test").length, isLinked, removesKeys], expected);
    });

  it("rely on the recorded hosts in a preview", async () => {
    const relied = replace(hostRecord, "relyOnRecordedHosts", () => undefined);
    for (const isPreview of [true, false]) await argsOf({}, true, { isPreview });
    assert.deepEqual(relied, [["test"]]);
  });

  it("check the protection of a user's stack, also in a preview, but not of the CLI's", async () => {
    const resources = await stackAfter({ agents: [{ count: 2 }] }, {}, { protect: true });
    for (const isPreview of [true, false])
      await assert.rejects(argsOf({ agents: [{ count: 1 }] }, true, { resources, isPreview }), /protect/);
    await argsOf({ agents: [{ count: 1 }] }, false, { resources });
  });

  it("keep the deployed form of a credentials file, beside the other secrets", async () => {
    const credentials = { secret: { file: machine.file("logins", "ann pw\n") } };
    const flags = {
      credentials,
      acls: { file: machine.file("acls", "{}") },
      rate_limits: { secret: { env: "PATH" } },
    };
    const settings = { tls: true, masters: { flags } };
    const asDeployed = '{ "credentials": [{ "principal": "ann", "secret": "pw" }] }';
    const first = (await argsOf(settings, false)).args;
    const secrets = { ...first.secrets, "masters.flags.credentials": asDeployed };
    const resources = await stackAfter(settings, { secrets, generated: first.generated });
    const { args } = await argsOf(settings, false, { resources });
    assert.deepEqual([args.secrets, args.generated], [secrets, first.generated]);
    assert.deepEqual(
      [args.secrets["masters.flags.rate_limits"], args.files],
      [process.env.PATH, { "masters.flags.acls": "{}" }],
    );
  });

  it("tell an ssh host whether an earlier release has set it up", async () => {
    assert.equal((await argsOf(onHosts(1, 2, 3), false)).args.hosts.h1?.adoptRemoteCommands, false);
  });
});
