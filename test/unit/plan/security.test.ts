import assert from "node:assert/strict";
import { reviewCluster } from "../../../core/config/compatibility/review";
import type { ClusterSpec, Flags } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import { SecretFilter } from "../../../core/redaction/filter";
import { redactArgument, learnPlan } from "../../../core/redaction/in-cluster";
import { asCreated, withSurvivingContainers } from "../../../core/plan/living-containers";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { matrix } from "../config/problems";
import { agentGroup, clusterSpec, marathon, planInputs } from "../fixtures";

function planOf(
  change: Partial<ClusterSpec>,
  { version = "1.11.0", kind = "apache", env = {}, flags = {} }: Partial<Nodes> = {},
): ClusterPlan {
  const own = { version, image: { kind }, env };
  const inputs = planInputs();
  const images = Object.entries(inputs.images).map(
    ([owner, one]) => [owner, { ...one, keeper: true }] as const,
  );
  return planCluster(
    clusterSpec({
      masters: { ...clusterSpec().masters, ...own },
      agents: [agentGroup({ ...own, count: 1, flags })],
      ...change,
    }),
    { ...inputs, images: Object.fromEntries(images) as typeof inputs.images },
  );
}

interface Nodes {
  readonly version: string;
  readonly kind: "apache" | "mesosphere";
  readonly env: Readonly<Record<string, string>>;
  readonly flags: Flags;
}

const secured = { tls: true, authentication: true } as const;
const withRole = ({ containers }: ClusterPlan, wanted: string): ContainerPlan =>
  containers.find(({ role }) => role === wanted)!;
const executorVariables = (plan: ClusterPlan): string[] =>
  withRole(plan, "agent").argv.filter((word) => word.startsWith("--executor_environment_variables="));

describe("the plan of a secured cluster", () => {
  it("comes from axes of true and false", () => {
    const { cells } = matrix(
      JSON.stringify({
        ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix", test: { command: ["true"] } },
        cluster: { mesos: "1.11.0" },
        axes: { tls: [false, true], authentication: [false, true] },
        exclude: [{ tls: true, authentication: false }],
      }),
    );
    assert.deepEqual(
      cells.map(({ displayName, cluster }) => [displayName, cluster.tls, cluster.authentication]),
      [
        ["tls=false authentication=false", undefined, undefined],
        ["tls=false authentication=true", undefined, true],
        ["tls=true authentication=true", true, true],
      ],
    );
  });

  it("keeps every container in an upgrade from the oldest release to the newest", () => {
    const before = planOf(secured, { version: "1.4.3" });
    const after = withSurvivingContainers(planOf(secured), before);
    assert.deepEqual(after.containers.map(asCreated), before.containers);
  });

  it("adds the TLS settings to the user's variables for executors", () => {
    const flags = { executor_environment_variables: '{"OWN":"kept"}' };
    const [flag = "", ...others] = executorVariables(planOf(secured, { flags }));
    assert.match(flag, /"LIBPROCESS_SSL_ENABLED":"true".*"OWN":"kept"/);
    assert.deepEqual(others, []);
  });

  it("uses the user's own certificates only on nodes that refuse plain HTTP", () => {
    const env = { SSL_ENABLED: "1", LIBPROCESS_SSL_CERT_FILE: "/own.pem" };
    const only = planOf({}, { env });
    assert.deepEqual(only.readiness.nodes.at(-1)?.tls, { certificate: "/own.pem" });
    assert.match(executorVariables(only).join(), /own\.pem/);
    const both = planOf({}, { env: { ...env, LIBPROCESS_SSL_SUPPORT_DOWNGRADE: "true" } });
    assert.deepEqual(both.readiness, planOf({}).readiness);
  });

  it("leaves an agent's operator API open if its build may be unable to give executors tokens", () => {
    const flagsOf = (change: Partial<ClusterSpec>): string =>
      withRole(planOf(change, { kind: "mesosphere" }), "agent").argv.join(" ");
    assert.match(flagsOf(secured), /--authenticate_http_readwrite=true .*--jwt_secret_key=/);
    assert.doesNotMatch(flagsOf({ authentication: true }), /readwrite|jwt/);
  });

  it("has TLS settings that stay readable, unlike the user's variables for executors", () => {
    const plan = planOf(secured, { flags: { executor_environment_variables: '{"OWN":"k3pt-hidden-9x"}' } });
    const filter = new SecretFilter();
    learnPlan(plan, filter);
    const line = "cipher ECDHE-RSA-AES128-GCM-SHA256";
    assert.equal(filter.text(`${line} k3pt-hidden-9x`), `${line} [secret]`);
    const [flag = ""] = executorVariables(plan);
    assert.equal(redactArgument(flag, filter), flag.replace("k3pt-hidden-9x", "[secret]"));
  });

  it("gives Mesos-DNS a client certificate if the masters require one, and refuses a release that cannot use it", () => {
    const env = { LIBPROCESS_SSL_REQUIRE_CERT: "true" };
    const specOf = (version: string, change: Partial<ClusterSpec> = { tls: true }): ClusterSpec =>
      clusterSpec({
        masters: { ...clusterSpec().masters, env, image: { kind: "apache" } },
        mesosDns: { version, image: undefined, domain: "mesos", config: {} },
        ...change,
      });
    const refusal = (spec: ClusterSpec): string | undefined =>
      reviewCluster(spec).refused.find(({ rule }) => rule === "mesos-dns-not-secured")?.message;
    assert.match(refusal(specOf("0.6.0")) ?? "", /0\.6\.0 cannot present/);
    assert.equal(refusal(specOf("0.7.0-rc2")), undefined);
    const own = { ...specOf("0.6.0").masters, env: { ...env, LIBPROCESS_SSL_ENABLED: "true" } };
    assert.match(refusal(specOf("0.7.0-rc2", { masters: own })) ?? "", /Mesos-DNS has none/);

    const inputs = planInputs();
    const images = { ...inputs.images, mesosDns: inputs.images.masters! };
    const [config, ...files] = withRole(
      planCluster(specOf("0.7.0-rc2"), { ...inputs, images }),
      "mesos-dns",
    ).uploads;
    assert.ok(config !== undefined && "content" in config);
    const { CACertFile, keyFile, certFile } = JSON.parse(config.content) as Record<string, string>;
    assert.deepEqual(
      files.map(({ path }) => path),
      [CACertFile, keyFile, certFile],
    );
  });

  it("gives Marathon a certificate and credentials, and changes no other container for it", () => {
    const inputs = planInputs();
    const plan = planCluster(
      clusterSpec({ ...secured, marathon: marathon({ image: { kind: "mesosphere" } }) }),
      {
        ...inputs,
        images: { ...inputs.images, marathon: inputs.images.masters! },
      },
    );
    const { argv, env, uploads } = withRole(plan, "marathon");
    const paths = uploads.map(({ path }) => path);
    assert.ok(paths.includes(argv[argv.indexOf("--mesos_authentication_secret_file") + 1] ?? ""));
    assert.ok(paths.includes(env.LIBPROCESS_SSL_CERT_FILE ?? ""));
    assert.deepEqual(
      plan.containers.filter(({ role }) => role !== "marathon"),
      planCluster(clusterSpec(secured), inputs).containers,
    );
  });
});
