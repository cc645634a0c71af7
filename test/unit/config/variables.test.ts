import assert from "node:assert/strict";
import { reviewCluster } from "../../../core/config/compatibility/review";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { flagStatus } from "../../../core/mesos/flags/flag-history";
import { flagNames, type MesosRole } from "../../../core/mesos/flags/flags";
import { planCluster } from "../../../core/plan/cluster";
import { contentsOf } from "../../../core/plan/contents";
import { logicalName } from "../../../core/model/logical-names";
import { readContents } from "../../../core/system/secrets";
import { ConfigError } from "../../../core/validation/problem";
import { earlierCredentials } from "../../../core/security/earlier-credentials";
import { agentGroup, clusterSpec, planInputs } from "../fixtures";
import { assertRefused, cluster, clusterFile } from "./problems";
import type { StoredContainer } from "../../../core/model/cluster-change";

const mesos = (version: string): string => `mesos: { version: "${version}", image: simulator }`;
const parsed = (version: string, keys: string): ClusterSpec =>
  cluster(clusterFile(`${mesos(version)}\n${keys}`));
const json = '{"principal":"ops","secret":"pw-71"}\n';

function withLogin(version: string, value: string): ClusterSpec {
  return clusterSpec({
    masters: { ...clusterSpec().masters, version },
    agents: [agentGroup({ version, count: 1, env: { MESOS_CREDENTIAL: { secret: { value } } } })],
  });
}

function uploaded(version: string, value: string): string | undefined {
  return readContents(contentsOf(withLogin(version, value))).secrets["agents[0].env.MESOS_CREDENTIAL"];
}

describe("a flag that is set through its MESOS_ variable", () => {
  it("is refused for the same values as under flags", () => {
    const isRefused = (role: MesosRole, settings: object): boolean => {
      const own = JSON.stringify(settings);
      try {
        parsed("1.11.0", role === "master" ? `masters: ${own}` : `agents: [${own}]`);
        return false;
      } catch (error) {
        if (error instanceof ConfigError) return true;
        throw error;
      }
    };
    const different = (["master", "agent"] as const).flatMap((role) =>
      flagNames(role, "1.11.0")
        // A deprecated name is refused under flags, but has always worked as a variable.
        .filter((flag) => flagStatus(role, "1.11.0", flag).kind === "known")
        .flatMap((flag) => ["true", "two words"].map((value) => ({ role, flag, value })))
        .filter(
          ({ flag, value }) =>
            isRefused(role, { flags: { [flag]: value } }) !==
            isRefused(role, { env: { [`MESOS_${flag.toUpperCase()}`]: value } }),
        ),
    );
    assert.deepEqual(different, []);
  });

  for (const [title, keys, expected] of [
    [
      "a password in place of a file, without repeating it",
      'agents: [{ env: { MESOS_CREDENTIAL: «"ops pw-71" } }]',
      { path: "cluster.agents[0].env.MESOS_CREDENTIAL", kind: "incompatible", message: /MESOS_CREDENTIAL/ },
    ],
    [
      "ACLs that lock out the agents",
      `masters: { env: { MESOS_ACLS: «'{"permissive": false, "get_endpoints": []}' } }`,
      {
        path: "cluster.masters.env.MESOS_ACLS",
        kind: "incompatible",
        message: /register/,
        remedy: /^add "register_agents"/,
      },
    ],
    [
      "a login that no agent has",
      'masters: { env: { «MESOS_AUTHENTICATE_AGENTS: "true", MESOS_CREDENTIALS: /c } }',
      {
        path: "cluster.masters.env.MESOS_AUTHENTICATE_AGENTS",
        kind: "invalid",
        message: /--credential/,
        remedy: /^add credential:/,
      },
    ],
    [
      "two names with two values",
      "masters: { env: { MESOS_SLAVE_PING_TIMEOUT: «3secs, MESOS_AGENT_PING_TIMEOUT: 4secs } }",
      { path: "cluster.masters.env.MESOS_SLAVE_PING_TIMEOUT", kind: "invalid", message: /two names/ },
    ],
  ] as const)
    it(`is refused for ${title}`, () => {
      assertRefused(cluster, clusterFile(`${mesos("1.11.0")}\n${keys}`), expected);
    });

  it("may still have the forms that only Mesos can check", () => {
    parsed(
      "1.11.0",
      'masters: { env: { MESOS_ROLES: "a,b,", MESOS_ACLS: "file:///acls", MESOS_QUIET: "" } }',
    );
    parsed("0.22.2", 'masters: { env: { MESOS_ROLES: "a/b" } }');
    parsed("1.11.0", "masters: { env: { MESOS_CREDENTIALS: c/all }, mounts: [{ source: ., target: /c }] }");
    const own = 'image: { custom: { repository: mine, tag: "1" } }';
    parsed("1.11.0", `masters: { ${own}, env: { MESOS_AUTHENTICATE_FRAMEWORKS: "true" } }`);
  });

  it("gets a warning if the image may be built without it", () => {
    const keys =
      'mesos: { version: "1.11.0", image: apache }\nagents: [{ env: { MESOS_XFS_PROJECT_RANGE: a } }]';
    const { warnings } = reviewCluster(cluster(clusterFile(keys)));
    assert.match(
      warnings.find(({ rule }) => rule === "env-no-flag")?.message ?? "",
      /--enable-xfs-disk-isolator/,
    );
  });

  it("may have both of its names, of which each version reads one", () => {
    const keys = "masters: { env: { MESOS_SLAVE_PING_TIMEOUT: 3secs, MESOS_AGENT_PING_TIMEOUT: 3secs } }";
    const names = (version: string): string[] => {
      const spec = parsed(version, keys);
      assert.ok(reviewCluster(spec).warnings.every(({ rule }) => rule !== "env-no-flag"));
      const master = planCluster(spec, planInputs()).containers.find(({ role }) => role === "master");
      return Object.keys(master?.env ?? {}).filter((name) => name.endsWith("_PING_TIMEOUT"));
    };
    assert.deepEqual(names("1.11.0"), ["MESOS_AGENT_PING_TIMEOUT"]);
    assert.ok(names("0.28.3").includes("MESOS_SLAVE_PING_TIMEOUT"));
  });

  it("has its credentials converted, to the same file for 1.10 and 1.11", () => {
    assert.equal(uploaded("1.10.0", "ops pw-71"), json);
    assert.equal(uploaded("1.11.0", "ops pw-71"), json);
    assert.equal(uploaded("0.28.3", json), "ops pw-71\n");
    assert.throws(() => uploaded("1.11.0", "pw-71"), /MESOS_CREDENTIAL: line 1 is not "principal secret"/);
  });

  it("keeps JSON whose secret is missing, or already in base64", () => {
    const encoded = `{"principal":"ops","secret":"${btoa("pw-71")}"}`;
    assert.equal(uploaded("0.24.0", encoded), encoded);
    assert.equal(uploaded("0.24.0", json), "ops pw-71\n");
    assert.equal(uploaded("1.11.0", '{"principal":"ops"}'), '{"principal":"ops"}');
  });

  it("has its secret ACLs checked, and other secrets left as they are", () => {
    const secrets = (name: string, value: string): string[] => {
      const masters = { ...clusterSpec().masters, version: "1.11.0", env: { [name]: { secret: { value } } } };
      return Object.values(readContents(contentsOf(clusterSpec({ masters }))).secrets);
    };
    assert.throws(
      () => secrets("MESOS_ACLS", '{"permissive": false}'),
      /env\.MESOS_ACLS: .*no agent may register/,
    );
    assert.deepEqual(secrets("MESOS_ROLES", "a,b"), ["a,b"]);
  });

  it("keeps the file that an earlier release uploaded, for as long as Mesos reads it", () => {
    const kept = (version: string, stored: string): string[] => {
      const spec = withLogin(version, "ops pw-71");
      const plan = planCluster(spec, planInputs());
      const uploads = new Map([["/etc/mesos-matrix/MESOS_CREDENTIAL", stored]]);
      const containers = new Map(
        plan.containers.map((one) => [logicalName(plan, one), { uploads } as unknown as StoredContainer]),
      );
      const { secrets } = readContents(contentsOf(spec));
      return Object.values(earlierCredentials({ spec, plan }, secrets, { containers }));
    };
    const spaced = '{ "secret": "pw-71", "principal": "ops" }';
    assert.deepEqual(kept("1.10.0", "ops pw-71"), ["ops pw-71"]);
    assert.deepEqual(kept("1.11.0", spaced), [spaced]);
    assert.deepEqual(kept("1.11.0", "ops pw-71"), []);
    assert.deepEqual(kept("1.11.0", `{"credentials": [${spaced}]}`), []);
    assert.deepEqual(kept("1.10.0", "ops other"), []);
    assert.deepEqual(kept("1.10.0", "broken"), []);
  });
});
