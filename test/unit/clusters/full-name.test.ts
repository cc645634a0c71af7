// test/release/pulumi-cloud.test.ts has Pulumi's own client. Here the fake machine answers for it.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { readRecord } from "../../../core/records/cluster-record";
import { useStackOf, type StackOfCluster } from "../../../core/inventory/find-stack";
import { locateStack } from "../../../core/pulumi/locate-stack";
import { localBackend } from "../../../core/pulumi/backend-choice";
import { pulumiCommandLine, stackFolder } from "../../../core/pulumi/stack-folder";
import { storedFile } from "../../fixtures/stored/stacks";
import { withEnv } from "../../helpers/with-env";
import { json } from "../fake/docker";
import { useFakeMachine } from "../fake/machine";

describe("a stack's full name", () => {
  const service = "http://127.0.0.1:1";
  const name = "stored-in-cloud";
  const inOrganization = (owner: string): string => `${owner}/mesos-matrix/${name}`;
  const stored = (release: string, file: string): Record<string, unknown> =>
    JSON.parse(readFileSync(storedFile(release, file), "utf8")) as Record<string, unknown>;
  const machine = useFakeMachine(name);

  /** Gives the login a stack in each of these organizations. The default one is `jane`. */
  function show(states: Readonly<Record<string, object>>, selected?: string): void {
    const owners = Object.keys(states);
    const list = owners.map((owner) => ({ name: inOrganization(owner), current: owner === selected }));
    machine.on(/^pulumi/, { code: 255, stderr: "error: no stack named 'x' found\n" });
    machine.on(/^pulumi stack ls/, json(list));
    for (const owner of owners)
      machine.on(new RegExp(`^pulumi stack export.* ${owner}/`), json(states[owner]));
    if (owners.includes("jane")) machine.on(/--show-name/, { stdout: `${inOrganization("jane")}\n` });
  }

  async function found(cluster = name): Promise<StackOfCluster> {
    const answer = await useStackOf(cluster);
    assert.ok(answer.kind === "read", JSON.stringify(answer));
    return answer;
  }

  describe("without a record", () => {
    const located = async (): Promise<string> => {
      const answer = await locateStack(name, { url: service });
      return answer.kind === "found" ? answer.stack.name : answer.kind;
    };

    it("is that of the only such stack, the selected one, or the default organization's, and is never guessed", async () => {
      show({ acme: {} });
      assert.equal(await located(), inOrganization("acme"));
      show({ jane: {}, acme: {} }, "acme");
      assert.equal(await located(), inOrganization("acme"));
      show({ acme: {}, jane: {} });
      assert.equal(await located(), inOrganization("jane"));
      show({ acme: {}, other: {} });
      assert.equal(await located(), "unknown");
    });

    it("comes from PULUMI_STACK, unless that names another stack or project", async () => {
      show({ acme: {} });
      for (const [PULUMI_STACK, expected] of [
        [`other/${name}`, "absent"],
        ["other/dev", inOrganization("acme")],
        [`other/infra/${name}`, inOrganization("acme")],
      ]) {
        using _ = withEnv({ PULUMI_STACK });
        assert.equal(await located(), expected);
      }
    });

    it("is not looked for in a folder, which has no organizations", async () => {
      mkdirSync(machine.at(".pulumi"));
      assert.deepEqual(await locateStack("jane/infra/dev", { url: `file://${machine.path}` }), {
        kind: "absent",
      });
    });
  });

  describe("with a record that release 2c877740 wrote for Pulumi Cloud", () => {
    const deployed = (): object => stored("2c877740", "cloud/up-state.json");
    beforeEach(() => {
      const record = { ...stored("2c877740", "cloud/cluster.json"), backend: service };
      machine.file(path.join(stackFolder(name), "cluster.json"), record);
    });

    it("is recorded only once a stack shows the cluster, and an empty namesake never stands in for it", async () => {
      show({ jane: {} });
      assert.equal((await found()).unseen?.isInService, true);
      assert.equal(readRecord(name)?.stack, undefined);
      show({ jane: {}, acme: deployed() });
      assert.equal((await found()).unseen, undefined);
      assert.equal(readRecord(name)?.stack, inOrganization("acme"));
      show({ jane: {} });
      const { state, unseen } = await found();
      assert.deepEqual([state, unseen?.stack], [undefined, inOrganization("acme")]);
      show({ acme: {} });
      assert.equal((await found()).unseen, undefined, "after pulumi destroy");
    });

    it("is in the commands that we print, with the folder of the login", async () => {
      using _login = withEnv({ PULUMI_CREDENTIALS_PATH: "/login" });
      show({ acme: deployed() });
      await found();
      for (const command of ["destroy", "cancel --yes"])
        assert.match(
          pulumiCommandLine(name, command),
          / PULUMI_CREDENTIALS_PATH=\/login .* --stack acme\/mesos-matrix\/stored-in-cloud$/,
        );
    });
  });

  const earlier = [
    ...[
      "51ae3a4",
      "24683eb",
      "12696d20",
      "459712c7",
      "ce47dd5c",
      "2c877740",
      "2c877740/cloud",
      "817ba83a",
      "6c02ebd3",
    ].map((release) => ({
      release,
      files: ["cluster.json", "up-state.json"],
    })),
    {
      release: "8f4ca927",
      files: [
        "state/stacks/stored-drilled/cluster.json",
        "state/pulumi/.pulumi/stacks/mesos-matrix/stored-drilled.json",
      ],
    },
  ];
  for (const {
    release,
    files: [recordFile = "", stateFile = ""],
  } of earlier)
    it(`completes the record of ${release}, and leaves its file as it is`, async () => {
      const { backend, ...rest } = stored(release, recordFile) as { name: string; backend?: string };
      const text = JSON.stringify({ ...rest, backend: backend && "local" });
      const file = machine.file(path.join(stackFolder(rest.name), "cluster.json"), text);
      const { deployment, checkpoint = { latest: deployment } } = stored(release, stateFile);
      const stacks = path.join(new URL(localBackend()).pathname, ".pulumi/stacks/mesos-matrix");
      machine.file(path.join(stacks, `${rest.name}.json`), { checkpoint });
      await found(rest.name);
      const record = readRecord(rest.name);
      assert.deepEqual(
        [record?.backend, record?.stack, record?.hasStack],
        ["local", `organization/mesos-matrix/${rest.name}`, true],
      );
      assert.equal(readFileSync(file, "utf8"), text);
    });
});
