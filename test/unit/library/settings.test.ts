import assert from "node:assert/strict";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import type * as library from "../../../components/index";
import { checkClusterArguments, specOf } from "../../../components/program/settings-spec";
import { clusterSpec } from "../../../components/program/cluster-spec";
import type { clusterSchema } from "../../../core/config/cluster/cluster-schema";
import type { ContainerInput } from "../../../core/config/containers/container-schema";
import type { ignoredShape } from "../../../core/config/containers/container-settings";
import { nameRule } from "../../../core/validation/name";
import type { OwnMesosImageInput } from "../../../core/config/images/image-schema";
import { useStateFolder } from "../../helpers/scratch";
import { type ConfigError } from "../../../core/validation/problem";

type ClusterConfig = z.input<typeof clusterSchema>;
type SameKeys<A, B> = [Exclude<A, B> | Exclude<B, A>] extends [never] ? true : never;
type Key<Name extends keyof ClusterConfig> = Exclude<ClusterConfig[Name], string | undefined>;
type Host = Exclude<NonNullable<Key<"target">["hosts"]>[number], string>;

// These assertions stop compiling if the config schema and the generated settings types have different keys.
true satisfies SameKeys<keyof library.ClusterArgs, keyof ClusterConfig>;
true satisfies SameKeys<keyof library.Masters, keyof Key<"masters">>;
true satisfies SameKeys<keyof library.AgentGroup, keyof Key<"agents">[number]>;
true satisfies SameKeys<
  keyof library.LocalTargetArgs | keyof library.SshTargetArgs | keyof library.GcpTargetArgs,
  keyof Key<"target">
>;
true satisfies SameKeys<keyof library.HostArgs, keyof Host | "privateKey">;
true satisfies SameKeys<keyof library.MesosBuild, keyof Key<"mesos">>;
true satisfies SameKeys<keyof library.Zookeeper, keyof Key<"zookeeper">>;
true satisfies SameKeys<keyof library.Marathon, keyof Key<"marathon">>;
true satisfies SameKeys<keyof library.MesosDns, keyof Key<"mesosDns">>;
true satisfies SameKeys<keyof library.LoadBalancer, keyof Key<"loadBalancer">>;
true satisfies SameKeys<keyof library.Registry, keyof Key<"registry">>;
true satisfies SameKeys<keyof library.OwnMesosImage, keyof OwnMesosImageInput>;
true satisfies SameKeys<keyof library.Container | keyof typeof ignoredShape, keyof ContainerInput>;

const spec = (settings: library.ClusterArgs): ReturnType<typeof specOf> =>
  specOf({ kind: "Cluster", name: "ci" }, settings);

describe("Cluster settings parsing", () => {
  const scratch = useStateFolder("suite");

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
    const resources = ["My Cluster", "my-cluster", "x".repeat(60), `${"x".repeat(31)}-y`, "日本"];
    const specs = await Promise.all(
      resources.map((name) => specOf({ kind: "Cluster", name }, { mesos: "1.11.0" })),
    );
    const names = specs.map(({ name }) => name);
    assert.deepEqual(
      names.flatMap((name) => nameRule(name) ?? []),
      [],
    );
    assert.equal(new Set(names).size, names.length);
  });

  it("reports validation errors with the resource name instead of line numbers", async () => {
    await assert.rejects(spec({ mesos: "1.11.7", agents: [{ count: 0 }] }), {
      name: "ConfigError",
      message: /^Cluster "ci": mesos: .*1\.11\.7.*\n.*\nCluster "ci": agents\[0\]\.count: /,
    });
  });

  for (const [wrong, mistake] of [
    [{ readyTimeout: 60_000 }, "readyTimeout: wrong-type"],
    [{ target: { kind: "gcp" } }, "target: invalid"],
    [{ masters: { env: { A: [] } } }, "masters.env.A: wrong-type"],
  ] as const)
    it(`finds a mistake before and after it resolves the inputs: ${mistake}`, async () => {
      const settings = { mesos: "1.11.0", ...(wrong as object) };
      const isMistake = ({ problems }: ConfigError): boolean =>
        problems.map(({ path, kind }) => `${path}: ${kind}`).join() === mistake;
      assert.throws(() => checkClusterArguments({ kind: "Cluster", name: "ci" }, settings), isMistake);
      await assert.rejects(spec(settings), isMistake);
    });

  it("reads app definitions from files", async () => {
    const file = scratch.at("web.json");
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
