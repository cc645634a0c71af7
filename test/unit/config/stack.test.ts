import assert from "node:assert/strict";
import { STILL_ENCRYPTED } from "../../../core/config/stack/encrypted-values";
import { planCluster } from "../../../core/plan/cluster";
import { planInputs } from "../fixtures";
import { assertRefused, cluster, clusterFile, KEY, refusals, stack, stackFile } from "./problems";

const MESOS = 'mesos: "1.11.0"';
const SEALED = `${MESOS}\nmasters:\n  env:\n    MESOS_CREDENTIALS:\n      secure: v1:cipher`;

describe("Pulumi stack config", () => {
  it("names the cluster after the stack, using characters that Docker accepts", () => {
    assert.equal(stack(stackFile(MESOS)).name, "dev");
    assert.equal(stack(stackFile(`name: other\n${MESOS}`)).name, "other");
  });

  it("ignores keys that are not part of the cluster definition", () => {
    const others = [
      "encryptionsalt: v1:abc",
      stackFile(MESOS).trimEnd(),
      "  mesos-matrix:run: abc",
      '  mesos-matrix:expires: "2030-01-01T00:00:00Z"',
      "  gcp:project: mine",
      "",
    ];
    assert.equal(stack(others.join("\n")).masters.version, "1.11.0");
  });

  it("uses Pulumi's decrypted value for an encrypted variable", () => {
    const spec = stack(stackFile(`${SEALED}\nagents: [{ env: { MESOS_CREDENTIAL: { secure: v1:x } } }]`), {
      masters: { env: { MESOS_CREDENTIALS: "s3cret" } },
      agents: [{ env: { MESOS_CREDENTIAL: "pw" } }],
    });
    assert.deepEqual(spec.masters.env, { MESOS_CREDENTIALS: { secret: { value: "s3cret" } } });
    assert.deepEqual(spec.agents[0]?.env, { MESOS_CREDENTIAL: { secret: { value: "pw" } } });
  });

  it("accepts an encrypted value for any flag that takes a file, wherever the flag is set", () => {
    const sealed = "{ secure: v1:x }";
    const keys = [
      MESOS,
      `flags: { acls: ${sealed} }`,
      `masters: { flags: { credentials: ${sealed} } }`,
      `agents: [{ flags: { credential: ${sealed} } }]`,
      `marathon: { version: 1.8.222, flags: { mesos_authentication_secret_file: ${sealed} } }`,
    ];
    const spec = stack(stackFile(keys.join("\n")), {
      flags: { acls: "a" },
      masters: { flags: { credentials: "b" } },
      agents: [{ flags: { credential: "c" } }],
      marathon: { flags: { mesos_authentication_secret_file: "d" } },
    });
    const secret = (value: string): unknown => ({ secret: { value } });
    assert.deepEqual(spec.flags, { acls: secret("a") });
    assert.deepEqual(spec.masters.flags, { credentials: secret("b") });
    assert.deepEqual(spec.agents[0]?.flags, { credential: secret("c") });
    assert.deepEqual(spec.marathon?.flags, { mesos_authentication_secret_file: secret("d") });
    const plan = JSON.stringify(planCluster(spec, planInputs()));
    for (const value of ["a", "b", "c", "d"]) assert.ok(!plan.includes(`"${value}"`), value);
  });

  it('rejects an encrypted Marathon variable, because "docker inspect" would reveal it', () => {
    const keys = `${MESOS}\nmarathon: { version: 1.8.222, env: { PASSWORD: «{ secure: v1:x } } }`;
    assertRefused(stack, stackFile(keys), {
      path: `${KEY}.marathon.env.PASSWORD`,
      kind: "invalid",
      message: /"PASSWORD"/,
      remedy: /--secret --path mesos-matrix:cluster\.marathon\.flags\.mesos_authentication_secret_file$/,
    });
  });

  it("can be validated without being decrypted", () => {
    assert.deepEqual(stack(stackFile(SEALED)).masters.env, {
      MESOS_CREDENTIALS: { secret: { value: STILL_ENCRYPTED } },
    });
  });

  it("rejects an encrypted variable that is not a string, without revealing it", () => {
    const text = stackFile(SEALED.replace("      secure", "      «secure"));
    const read = (config: string): unknown =>
      stack(config, { masters: { env: { MESOS_CREDENTIALS: { pin: "s3cret" } } } });
    assertRefused(read, text, {
      path: `${KEY}.masters.env.MESOS_CREDENTIALS`,
      kind: "invalid",
      message: /Pulumi returned/,
      remedy: /--secret --path mesos-matrix:cluster\.masters\.env\.MESOS_CREDENTIALS/,
    });
  });

  it("rejects an encrypted value that would appear in clear text in the plan", () => {
    assertRefused(stack, stackFile(`${MESOS}\nmasters: { count: «{ secure: v1:x } }`), {
      path: `${KEY}.masters.count`,
      kind: "invalid",
      message: /encrypted/,
    });
  });

  it("reports only one error for an encrypted Mesos version", () => {
    assertRefused(stack, stackFile("mesos: «{ secure: v1:x }"), {
      path: "mesos-matrix:cluster.mesos",
      kind: "invalid",
      message: /encrypted/,
    });
  });

  it("rejects a config in which the whole cluster is encrypted", () => {
    assertRefused(stack, stackFile("«secure: v1:x"), {
      path: KEY,
      kind: "invalid",
      message: /encrypted/,
      remedy: /--secret --path/,
    });
  });

  it('explains that "secure:" works only in a stack config', () => {
    assertRefused(cluster, clusterFile(`${MESOS}\nmasters: { env: { MESOS_ACLS: { «secure: v1:x } } }`), {
      path: "cluster.masters.env.MESOS_ACLS.secure",
      kind: "unknown-key",
      remedy: /Pulumi\.<stack>\.yaml only/,
    });
  });

  it('rejects a file that has no "config" section', () => {
    assertRefused(stack, "«encryptionsalt: v1:abc\n", { path: "config", kind: "missing" });
  });

  it("refuses an empty file", () => {
    assertRefused(stack, "«", { path: "config", kind: "missing" });
  });

  it("refuses a config that has no cluster key", () => {
    assertRefused(stack, "«config:\n  gcp:project: mine\n", { path: KEY, kind: "missing" });
  });

  it("suggests the correct key if its namespace prefix is missing", () => {
    const problems = refusals(
      () => stack("config:\n  cluster:\n    mesos: 1.10\n"),
      "cluster: unknown-key",
      "cluster.mesos: wrong-type",
    );
    assert.deepEqual(
      problems.map(({ place, path }) => `${place.line}:${place.column} ${path}`),
      ["2:3 cluster", "3:12 cluster.mesos"],
    );
    assert.match(problems[0]?.cure ?? "", /mesos-matrix:cluster\?/);
  });

  it("suggests the right key for a typo", () => {
    assertRefused(stack, `config:\n  «mesos-matrix:clsuter: { ${MESOS} }\n`, {
      path: "mesos-matrix:clsuter",
      kind: "unknown-key",
    });
  });

  it("rejects an unknown key in the project's namespace", () => {
    assertRefused(stack, `${stackFile(MESOS)}  «mesos-matrix:masters: 3\n`, {
      path: "mesos-matrix:masters",
      kind: "unknown-key",
    });
  });

  it("reads a cluster that `pulumi config set` wrote as JSON text", () => {
    const json = JSON.stringify({ mesos: "1.11.0", agents: [{ count: 2 }] }, null, "\t");
    assert.deepEqual(
      stack(`config:\n  ${KEY}: ${JSON.stringify(json)}\n`),
      stack(stackFile(`${MESOS}\nagents: [{ count: 2 }]`)),
    );
  });

  it("names the key that is wrong in JSON text, and its value as typed", () => {
    assertRefused(stack, `config:\n  «${KEY}: '{ "mesos": 1.10 }'\n`, {
      path: `${KEY}.mesos`,
      kind: "wrong-type",
    });
  });

  it("refuses text that is not valid JSON", () => {
    assertRefused(stack, `config:\n  ${KEY}: «'{ mesos: "1.11.0" }'\n`, { path: KEY, kind: "wrong-type" });
  });
});
