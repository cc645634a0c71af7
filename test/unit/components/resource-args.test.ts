// Stand-ins answer for the stack and the hosts. test/integration/stored.test.ts uses Pulumi.
import assert from "node:assert/strict";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import { resourceArgs } from "../../../components/cluster-args";
import { connections, ownStack } from "../../../components/hosts/connections";
import { withKeyRemoval } from "../../../components/removal-commands";
import { adoptsRemoteCommands } from "../../../core/inventory/declarations";
import { readSnapshot } from "../../../core/inventory/deployed";
import { recordHosts, relyOnRecordedHosts } from "../../../core/inventory/host-record";
import { refuseProtectedRemoval } from "../../../core/inventory/resource-history";
import { earlierCredentials } from "../../../core/plan/kept/credentials";
import { generatedInProgram } from "../../../core/security/generated";
import { linkInstallation } from "../../../core/system/installation";
import { readContents } from "../../../core/system/secrets";
import { restoreFunctions, standIn } from "../../helpers/stand-in";
import { planOf, specOf } from "../plan/edits";
import { onHosts, ownership } from "../plan/requests";

async function argsOf(settings: object, { isOwn = false, isPreview = false, secrets = {} }) {
  const steps: string[] = [];
  mock.method(pulumi.runtime, "isDryRun", () => isPreview);
  for (const step of [refuseProtectedRemoval, recordHosts, relyOnRecordedHosts, linkInstallation])
    standIn(step, () => steps.push(step.name));
  standIn(withKeyRemoval, (_, hosts: unknown) => (steps.push("withKeyRemoval"), hosts));
  standIn(ownStack, () => "org/project/dev");
  standIn(connections, () => ({ h1: { engine: "ssh://h1" } }));
  standIn(adoptsRemoteCommands, () => false);
  standIn(readContents, () => ({ secrets, files: { acls: "{}" } }));
  standIn(readSnapshot, () => (steps.push("readSnapshot"), "the state"));
  standIn(earlierCredentials, (_, __, snapshot: unknown) =>
    snapshot === undefined ? {} : { credentials: "as deployed" },
  );
  standIn(generatedInProgram, () => ({ secrets: { key: "generated" }, values: { ca: "kept" } }));
  const args = await resourceArgs(
    { spec: specOf(settings), ownership, plan: planOf(settings) },
    isOwn ? {} : undefined,
  );
  return { args, steps };
}

describe("the arguments of a cluster's resources", () => {
  afterEach(restoreFunctions);

  const own = ["refuseProtectedRemoval", "recordHosts", "linkInstallation"];
  const rows = [
    ["only record the hosts of the CLI's stack", { tls: true }, {}, ["recordHosts"]],
    ["check the protection of a user's stack", {}, { isOwn: true }, own],
    ["let its destroy remove the TLS keys", { tls: true }, { isOwn: true }, [...own, "withKeyRemoval"]],
    ["let it remove the ssh keys", onHosts(1, 2, 3), { isOwn: true }, [...own, "withKeyRemoval"]],
    [
      "write nothing in a preview",
      {},
      { isOwn: true, isPreview: true },
      ["refuseProtectedRemoval", "relyOnRecordedHosts"],
    ],
  ] as const;
  for (const [title, settings, how, expected] of rows)
    it(title, async () => assert.deepEqual((await argsOf(settings, how)).steps, expected));

  it("keep the deployed form of a credentials file, beside the other secrets", async () => {
    const { args } = await argsOf({}, { secrets: { credentials: "rewritten", token: "the user's" } });
    assert.deepEqual(args.secrets, { credentials: "as deployed", token: "the user's", key: "generated" });
    assert.deepEqual([args.files, args.generated], [{ acls: "{}" }, { ca: "kept" }]);
  });

  it("tell an ssh host whether an earlier release has set it up", async () => {
    const { hosts } = (await argsOf(onHosts(1, 2, 3), {})).args;
    assert.deepEqual(hosts, { h1: { engine: "ssh://h1", adoptRemoteCommands: false } });
  });
});
