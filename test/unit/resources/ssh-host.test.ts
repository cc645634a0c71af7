import assert from "node:assert/strict";
import type * as pulumi from "@pulumi/pulumi";
import { SshHost, type SshHostArgs } from "../../../components/index";
import { clearText, graphOf, plantedKey, type Registered } from "../../helpers/resource-graph";
import type { FirewallPlan } from "../../../core/model/plan";
import type { ScriptOrder } from "../../../core/ssh/stored-login";

const firewall: FirewallPlan = {
  host: "h1",
  chain: "mesos-abc",
  peers: ["10.0.0.1", "10.0.0.2"],
  ports: [[5050, 5050]],
};

function args(change: Partial<SshHostArgs> = {}): SshHostArgs {
  return {
    key: "h1",
    cluster: "demo",
    shell: {
      host: "192.0.2.10",
      port: 2222,
      user: "admin",
      privateKey: `${plantedKey} admin`,
      hostKey: "ssh-ed25519 AAAA",
    },
    needs: { cgroupV1: false, engineBelow: undefined },
    prepare: false,
    firewall,
    onMachine: undefined,
    ...change,
  };
}

async function steps(change: Partial<SshHostArgs> = {}): Promise<Registered[]> {
  const graph = await graphOf(() => {
    new SshHost("h1", args(change));
  });
  return graph.filter(({ type }) => type === "command:local:Command");
}

/** The helper's standard input, which is a secret because the tests' host has a private key. */
function orderOf({ inputs }: Registered): ScriptOrder {
  return JSON.parse((inputs.stdin as { value: string }).value) as ScriptOrder;
}

const names = (all: readonly Registered[]): string[] => all.map(({ name }) => name);

describe("SshHost", () => {
  it("runs only the host check and the firewall setup if `prepare` is off", async () => {
    const [check, rules, ...others] = await steps();
    assert.ok(check && rules);
    assert.deepEqual([check.name, rules.name, others], ["h1-check", "h1-firewall", []]);
    assert.equal(check.inputs.create, "sh -s");
    assert.equal("delete" in check.inputs, false);
    assert.match(orderOf(check).script, /^MM_HOST=h1\nMM_PREPARE=0\nMM_FIREWALL=1\nMM_NOW=''\n/);
    assert.match(String(rules.inputs.create), /^if .* sudo -n sh -s apply "\$\{SSH_CONNECTION##\* \}"; fi$/);
    assert.match(String(rules.inputs.delete), /sudo -n sh -s remove; fi$/);
    assert.match(orderOf(rules).script, /-A mesos-abc-bar -s 10\.0\.0\.2 -j RETURN/);
  });

  it("prepares the host before running the host check and the firewall setup", async () => {
    const all = await steps({ prepare: true });
    assert.deepEqual(names(all), ["h1-prepare", "h1-check", "h1-firewall"]);
    assert.match(String(all[0]?.inputs.delete), /sh -s undo; fi$/);
    assert.match(orderOf(all[0]!).script, /^MM_HOST=h1\nMM_USER=admin\nMM_NAME=demo\n/);
    const urns = all.map(({ options }) => (options.dependsOn as pulumi.Resource[] | undefined)?.length ?? 0);
    assert.deepEqual(urns, [0, 1, 1]);
  });

  it("reboots the host if the cluster needs cgroup v1", async () => {
    const all = await steps({ prepare: true, needs: { cgroupV1: true, engineBelow: 26 } });
    assert.deepEqual(names(all), ["h1-prepare", "h1-reboot", "h1-rebooted", "h1-check", "h1-firewall"]);
    assert.match(orderOf(all[0]!).script, /\nMM_CGROUP=v1\nMM_ENGINE_BELOW=26\n/);
    assert.deepEqual(names(all.filter((step) => orderOf(step).booting)), ["h1-rebooted"]);
  });

  it("adds no firewall rules if firewall management is turned off", async () => {
    const all = await steps({ firewall: undefined });
    assert.deepEqual(names(all), ["h1-check"]);
    assert.match(orderOf(all[0]!).script, /\nMM_FIREWALL=0\n/);
  });

  it("stores the private SSH key only as a Pulumi secret", async () => {
    for (const step of await steps({ prepare: true })) {
      const { login, privateKey } = orderOf(step);
      assert.deepEqual(login, {
        address: "192.0.2.10",
        port: 2222,
        user: "admin",
        hostKey: "ssh-ed25519 AAAA",
      });
      assert.ok(privateKey?.includes(plantedKey));
      assert.equal(JSON.stringify(clearText(step.inputs)).includes(plantedKey), false);
    }
  });

  it("keeps an earlier release's commands that have a delete script, but without their scripts", async () => {
    const remote = async (change: Partial<SshHostArgs>): Promise<unknown[]> => {
      const graph = await graphOf(() => {
        new SshHost("h1", args({ prepare: true, ...change }));
      });
      const found = graph.filter(({ type }) => type === "command:remote:Command");
      return found.map(({ name, inputs }) => [name, inputs.create, inputs.delete]).sort();
    };
    assert.deepEqual(await remote({}), [
      ["h1-firewall", undefined, undefined],
      ["h1-prepare", undefined, undefined],
    ]);
    assert.deepEqual(await remote({ adoptRemoteCommands: false }), []);
  });
});
