import assert from "node:assert/strict";
import { parseSettings } from "../../../core/config/cluster/settings";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { withSecrets } from "../../../core/plan/containers/app-secrets";
import { contentsOf } from "../../../core/plan/contents";
import type { AppPlan } from "../../../core/model/plan";
import { cluster, clusterFile, refusals } from "../config/problems";
import { samplePlan } from "../fixtures";

const specOf = (app: string, more = ""): ClusterSpec =>
  cluster(
    clusterFile(`mesos: { version: "1.11.0", image: apache }
agents: [{ containerizers: "docker,mesos" }]
marathon: "1.8.244"
apps: [${app}]
${more}`),
  );
const appOf = (spec: ClusterSpec): AppPlan => samplePlan(spec).apps[0]!;

const access = ["SCHEME", "CA_FILE", "PRINCIPAL", "SECRET"]
  .map((name) => `${name}: "\${MESOS_MATRIX_${name}}"`)
  .join(", ");
const secured = "tls: true\nauthentication: true";

describe("an app on a secured cluster", () => {
  it("gets the scheme, the CA and the login, and its plan has no password", () => {
    const app = appOf(specOf(`{ id: /a, cmd: run, env: { ${access} } }`, secured));
    assert.deepEqual(app.secretEnv, ["SECRET"]);
    assert.deepEqual(withSecrets(app, { secrets: {}, password: "p$&w" }).definition.env, {
      SCHEME: "https",
      CA_FILE: "/etc/mesos-matrix/tls/ca.pem",
      PRINCIPAL: "test",
      SECRET: "p$&w",
    });
  });

  it("fetches the CA into its sandbox if it has an image of its own", () => {
    const inGroup = `{ id: /g, apps: [{ id: a, container: { docker: { image: a } }, env: { CA: "\${MESOS_MATRIX_CA_FILE}" } }] }`;
    assert.deepEqual(appOf(specOf(inGroup, secured)).definition.apps, [
      {
        id: "a",
        container: { docker: { image: "a" } },
        env: { CA: "/mnt/mesos/sandbox/ca.pem" },
        fetch: [{ uri: "file:///etc/mesos-matrix/tls/ca.pem" }],
      },
    ]);
  });

  it("is sent as written if it uses none of these variables", () => {
    const definition = { id: "/a", container: { docker: { image: "a" } }, env: { OWN: { secret: "store" } } };
    const app = appOf(specOf(JSON.stringify(definition), secured));
    assert.deepEqual(app, { key: "app-a", id: "/a", kind: "app", definition, timeoutSeconds: 300 });
  });

  it("has the same definition without the keys, with empty values", () => {
    const { definition, secretEnv } = appOf(specOf(`{ id: /a, cmd: run, env: { ${access} } }`));
    assert.deepEqual(
      [definition.env, secretEnv],
      [{ SCHEME: "http", CA_FILE: "", PRINCIPAL: "", SECRET: "" }, undefined],
    );
  });

  it("cannot have the password in its command", () => {
    const [problem] = refusals(
      () => specOf('{ id: /a, cmd: "run ${MESOS_MATRIX_SECRET}" }', secured),
      "cluster.apps[0].cmd: invalid",
    );
    assert.match(problem?.message ?? "", /in env/);
  });
});

describe("a secret in an app's env", () => {
  it("stays out of the plan, and reaches its own app in a group", () => {
    const apps = ["a", "b"].map((id) => ({ id, cmd: "run", env: { TOKEN: `value-of-${id}` } }));
    const spec = parseSettings({
      value: { mesos: "1.11.0", marathon: "1.8.244", apps: [{ id: "/g", apps }] },
      secrets: [0, 1].map((i) => ["apps", 0, "apps", i, "env", "TOKEN"]),
      shown: "settings",
      defaultName: "c",
    });
    assert.doesNotMatch(JSON.stringify(samplePlan(spec)), /value-of/);
    const secrets = Object.fromEntries(
      contentsOf(spec).map(({ name, source }) => [
        name,
        (source as { secret: { value: string } }).secret.value,
      ]),
    );
    assert.deepEqual(withSecrets(appOf(spec), { secrets, password: "" }).definition.apps, apps);
  });

  it("must name one source, which cannot be the value itself", () => {
    for (const source of [
      "{}",
      "{ env: A, file: b }",
      "{ value: hunter2 }",
      "{ env: 3 }",
      '{ env: "a b" }',
    ]) {
      const below = source.includes("a b") ? ".secret.env" : "";
      refusals(
        () => specOf(`{ id: /a, cmd: run, env: { T: { secret: ${source} } } }`),
        `cluster.apps[0].env.T${below}: invalid`,
      );
    }
  });
});
