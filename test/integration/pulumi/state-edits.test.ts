import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { exportState, migrateState, type KnownStack } from "../../../core/pulumi/stack-state";
import { pulumiProgram } from "../../../core/system/pulumi-program";
import { dropHosts } from "../../../automation/clusters/removal/drop-hosts";
import { openStack } from "../../../core/pulumi/stack";
import type { StackState } from "../../../core/pulumi/state";
import { Scratch } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";

const name = "edited";
const plaintext = JSON.stringify("planted-secret");
const secret = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270", plaintext };
const login = { address: "a", port: 22, user: "u", identity: undefined, hostKey: undefined };

const edits: Record<string, (stack: KnownStack) => Promise<void>> = {
  "following a helper that has moved": migrateState,
  "forgetting a host": (stack) => {
    const host = { kind: "ssh", key: "h1", ip: "192.0.2.1" } as const;
    return dropHosts(stack, [{ ...host, login: { ...login, knownHosts: undefined } }]);
  },
};

describe("a stack's secrets", function () {
  this.timeout(120_000);

  for (const [what, edit] of Object.entries(edits)) {
    it(`stay encrypted on their way back to Pulumi when ${what}`, async () => {
      using scratch = new Scratch();
      using _ = withEnv({
        XDG_STATE_HOME: scratch.path,
        PULUMI_BACKEND_URL: `file://${scratch.path}`,
        PULUMI_HOME: scratch.at("home"),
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
      const { deployment: state } = await exportState(name);
      // This wrapper copies what Pulumi reads from its standard input.
      const input = scratch.at("input");
      const wrapper = `#!/bin/sh\ntee -a '${input}' | '${pulumiProgram()}' "$@"\n`;
      scratch.program("bin/pulumi", wrapper);
      using _wrapped = withEnv({ MESOS_MATRIX_PULUMI_ROOT: scratch.path });

      await edit({ name, state });

      assert.match(readFileSync(input, "utf8"), /"ciphertext"/);
      assert.doesNotMatch(readFileSync(input, "utf8"), /planted-secret/);
      const { resources = [] } = (await stack.exportStack()).deployment as StackState;
      assert.deepEqual(resources[0]?.inputs?.stdin, secret);
    });
  }
});
