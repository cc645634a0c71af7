import assert from "node:assert/strict";
import * as path from "node:path";
import type { Stack } from "@pulumi/pulumi/automation";
import { forgetHosts } from "../../../automation/clusters/removal/removal";
import { recordHosts } from "../../../automation/clusters/inventory/host-record";
import { followMovedHelpers } from "../../../automation/clusters/pulumi/moved-helpers";
import { openStack } from "../../../automation/clusters/pulumi/stack";
import type { StackState } from "../../../automation/clusters/pulumi/state";
import { Scratch } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";

const name = "edited";
const plaintext = JSON.stringify("planted-secret");
const secret = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270", plaintext };
const login = { address: "a", port: 22, user: "u", identity: undefined, hostKey: undefined };

const edits: Record<string, (stack: Stack) => Promise<void>> = {
  "following a helper that has moved": followMovedHelpers,
  "forgetting a host": (stack) => {
    const host = { kind: "ssh", key: "h1", ip: "192.0.2.1" } as const;
    recordHosts({ cluster: name, hosts: [{ ...host, login: { ...login, knownHosts: undefined } }] });
    return forgetHosts(name, ["h1"], stack);
  },
};

describe("a stack's secrets", function () {
  this.timeout(120_000);

  for (const [what, edit] of Object.entries(edits)) {
    it(`stay encrypted in the SDK's temporary file when ${what}`, async () => {
      using scratch = new Scratch();
      using _ = withEnv({
        XDG_STATE_HOME: scratch.path,
        PULUMI_BACKEND_URL: `file://${scratch.path}`,
        PULUMI_HOME: path.join(scratch.path, "home"),
        PULUMI_CONFIG_PASSPHRASE: "test",
        PULUMI_CONFIG_PASSPHRASE_FILE: undefined,
      });
      const { stack } = await openStack(name, () => Promise.resolve());
      const empty = await stack.exportStack();
      const command = {
        urn: `urn:pulumi:${name}::mesos-matrix::command:local:Command::cleanup`,
        type: "command:local:Command",
        inputs: { interpreter: ["/gone/node", "/gone/dist/readiness/main.js"], stdin: secret },
      };
      await stack.importStack({
        ...empty,
        deployment: { ...(empty.deployment as object), resources: [command] },
      });
      const importStack = stack.importStack.bind(stack);
      const imported: string[] = [];
      stack.importStack = (state) => {
        imported.push(JSON.stringify(state));
        return importStack(state);
      };

      await edit(stack);

      assert.deepEqual(
        imported.map((text) => text.includes("planted-secret")),
        [false],
      );
      const { resources = [] } = (await stack.exportStack()).deployment as StackState;
      assert.deepEqual(resources[0]?.inputs?.stdin, secret);
    });
  }
});
