// Gives clusters every kind of secret, and searches all that Pulumi would store. test/e2e/secrets.test.ts reads a real state.
import assert from "node:assert/strict";
import { plannedCluster } from "../../../components/cluster";
import { resourceArgs } from "../../../components/cluster-args";
import { gcpPorts } from "../../../core/placement/ports";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { writeKeyFile } from "../../../core/hosts/hosts-of-stack";
import { Scratch } from "../../helpers/harness";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { clearText, graphOf } from "../../helpers/resource-graph";
import { withEnv } from "../../helpers/with-env";
import { gcpTarget } from "../gcp-fixtures";
import { specOf } from "../plan/edits";

const variables = ["FLAG", "NODE_ENV", "MARATHON_FILE", "APP_ENV", "CONTAINER_ENV", "REGISTRY"];
const secret = (name: string): object => ({ secret: { env: `MM_${name}` } });
const settings = {
  tls: true,
  authentication: true,
  masters: { flags: { rate_limits: secret("FLAG") } },
  agents: [{ env: { MESOS_DOCKER_CONFIG: secret("NODE_ENV") } }],
  marathon: { version: "1.8.244", flags: { ssl_keystore_path: secret("MARATHON_FILE") } },
  apps: [{ id: "/a", cmd: "run", env: { TOKEN: secret("APP_ENV"), LOGIN: "${MESOS_MATRIX_SECRET}" } }],
  containers: { db: { image: "postgres", environment: { TOKEN: secret("CONTAINER_ENV") } } },
  registry: { address: "registry.invalid", username: "ci", password: secret("REGISTRY") },
};

/** Declares a cluster as the CLI and a user's program do. Returns what its stack stores, and what was generated for it. */
async function stackOn(target: "local" | "ssh" | "gcp") {
  using scratch = new Scratch();
  const planted = Object.fromEntries(variables.map((name) => [`MM_${name}`, `planted ${name}`]));
  using _ = withEnv({ ...planted, XDG_STATE_HOME: scratch.path });
  // A host's `privateKey` becomes such a file.
  const identity = writeKeyFile("planted", 0, "planted SSH_KEY");
  const hosts = [{ address: "192.0.2.1", identity }];
  const own = specOf(target === "ssh" ? { ...settings, target: { kind: "ssh", hosts } } : settings);
  const spec = target === "gcp" ? { ...own, target: gcpTarget() } : own;
  const inputs = {
    ...unresolvedInputs(own),
    ...(target === "gcp" && { subnet: undefined, remote: gcpPorts(spec) }),
  };
  let generated: Record<string, string> = {};
  const graph = await graphOf(async () => {
    const args = await resourceArgs(preparedCluster(spec, inputs), {});
    generated = args.generated as typeof generated;
    plannedCluster("test", args);
  });
  return { stored: graph.map(({ urn, inputs, outputs }) => ({ urn, inputs, outputs })), generated };
}

describe("a stack's state", () => {
  for (const [target, ofTarget] of [
    ["local", []],
    ["ssh", ["REGISTRY", "SSH_KEY"]],
    ["gcp", ["REGISTRY", "private key"]],
  ] as const)
    it(`has no secret of a ${target} cluster in clear text`, async () => {
      const { stored, generated } = await stackOn(target);
      const given = [...variables.filter((name) => name !== "REGISTRY"), ...ofTarget].map(
        (name) => `planted ${name}`,
      );
      // One line identifies a key, however often its line breaks are escaped. Certificates are public.
      const own = Object.values(generated)
        .filter((text) => !text.includes("BEGIN CERTIFICATE"))
        .map((text) => text.split("\n")[2] ?? text);
      assert.ok(own.length > 2, "the CA's key, the nodes' key and the passwords");
      for (const text of [...given, ...own]) {
        // Docker also takes an uploaded file in base64.
        const has = (value: unknown): boolean =>
          [text, btoa(text).slice(0, -4)].some((form) => JSON.stringify(value).includes(form));
        assert.ok(has(stored), `the stack lacks "${text}", so the search proves nothing`);
        assert.deepEqual(
          stored.filter((one) => has(clearText(one))).map(({ urn }) => urn),
          [],
          text,
        );
      }
    });
});
