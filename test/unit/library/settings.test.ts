import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type {
  AgentGroupSettings,
  GcpTargetSettings,
  LocalTargetSettings,
  MasterSettings,
  MesosClusterSettings,
  SshHostSettings,
  SshTargetSettings,
} from "../../../automation/library/settings";
import { physicalName, specOf } from "../../../automation/library/settings-spec";
import { clusterSpec, type ClusterConfig } from "../../../automation/library/specs";
import { nameRule } from "../../../config/fields/name";

type SameKeys<A, B> = [Exclude<A, B> | Exclude<B, A>] extends [never] ? true : never;
type Key<Name extends keyof ClusterConfig> = Exclude<ClusterConfig[Name], string | undefined>;
type Host = Exclude<NonNullable<Key<"target">["hosts"]>[number], string>;

// These assertions stop compiling if the config schema and the documented settings types have different keys.
true satisfies SameKeys<keyof MesosClusterSettings, keyof ClusterConfig>;
true satisfies SameKeys<keyof MasterSettings, keyof Key<"masters">>;
true satisfies SameKeys<keyof AgentGroupSettings, keyof Key<"agents">[number]>;
true satisfies SameKeys<
  keyof LocalTargetSettings | keyof SshTargetSettings | keyof GcpTargetSettings,
  keyof Key<"target">
>;
true satisfies SameKeys<keyof SshHostSettings, keyof Host | "privateKey">;

const spec = (settings: MesosClusterSettings): ReturnType<typeof specOf> => specOf("ci", settings);

describe("MesosCluster settings parsing", () => {
  const home = process.env.XDG_STATE_HOME;
  let scratch: string;
  before(() => {
    scratch = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-settings-"));
    process.env.XDG_STATE_HOME = scratch;
  });
  after(() => {
    if (home === undefined) delete process.env.XDG_STATE_HOME;
    else process.env.XDG_STATE_HOME = home;
    rmSync(scratch, { recursive: true });
  });

  it("accepts Pulumi outputs and promises at any depth in the settings", async () => {
    const given = await spec({
      name: "demo",
      mesos: pulumi.output("1.11.0"),
      masters: Promise.resolve({ count: pulumi.output(3) }),
      agents: [{ count: 2, attributes: { rack: pulumi.output("a") } }],
    });
    const written = {
      mesos: "1.11.0",
      masters: { count: 3 },
      agents: [{ count: 2, attributes: { rack: "a" } }],
    };
    assert.deepEqual(given, clusterSpec(written, "demo"));
  });

  it("derives a valid, unique cluster name from the resource name by default", async () => {
    assert.match((await spec({ mesos: "1.11.0" })).name, /^ci-[0-9a-f]{7}$/);
    const names = ["My Cluster", "my-cluster", "x".repeat(60), `${"x".repeat(31)}-y`, "日本"].map(
      physicalName,
    );
    assert.deepEqual(
      names.flatMap((name) => nameRule(name) ?? []),
      [],
    );
    assert.equal(new Set(names).size, names.length);
  });

  it("reports validation errors with the resource name instead of line numbers", async () => {
    await assert.rejects(spec({ mesos: "1.11.7", agents: [{ count: 0 }] }), {
      name: "ConfigError",
      message: /^MesosCluster "ci": mesos: .*1\.11\.7.*\n.*\nMesosCluster "ci": agents\[0\]\.count: /,
    });
  });

  it("reads app definitions from files", async () => {
    const file = path.join(scratch, "web.json");
    writeFileSync(file, '{"id": "/web", "cmd": "sleep 9"}');
    const { apps } = await spec({ mesos: "1.11.0", marathon: "1.8.222", apps: [{ file }] });
    assert.match(JSON.stringify(apps), /sleep 9/);
  });

  it("does not expose Pulumi secrets that are used in flags or as the registry password", async () => {
    const { masters, registry } = await spec({
      mesos: "1.11.0",
      masters: { flags: { credentials: pulumi.secret("ann planted") } },
      registry: { address: "mirror.example:5000", username: "ann", password: pulumi.secret("planted") },
    });
    assert.deepEqual(masters.flags.credentials, { secret: { value: "ann planted" } });
    assert.deepEqual(registry?.login?.password, { secret: { value: "planted" } });
  });

  it("rejects a Pulumi secret that would be stored in clear text, without printing it", async () => {
    await assert.rejects(
      spec({ mesos: "1.11.0", agents: [{ attributes: { rack: pulumi.secret("planted") } }] }),
      (error: Error) => {
        assert.match(error.message, /agents\[0\]\.attributes\.rack: this is a Pulumi secret/);
        assert.doesNotMatch(error.message, /planted/);
        return true;
      },
    );
  });

  it("writes the private key from a secret host list to a file with mode 0600", async () => {
    const hosts = pulumi.secret([{ address: "192.0.2.10", privateKey: "planted" }]);
    const { target } = await spec({ mesos: "1.11.0", target: { kind: "ssh", hosts } });
    assert.ok(target.kind === "ssh");
    const { address, identity = "" } = target.hosts[0]!.login;
    assert.deepEqual(
      [address, readFileSync(identity, "utf8"), statSync(identity).mode & 0o777],
      ["192.0.2.10", "planted\n", 0o600],
    );
  });
});
