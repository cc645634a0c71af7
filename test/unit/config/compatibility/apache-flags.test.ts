import assert from "node:assert/strict";
import { apacheRules } from "../../../../core/config/compatibility/apache";
import { agentGroup, clusterSpec } from "../../fixtures";

function isRefused(role: string, flag: string, value: string): boolean {
  const node = { image: { kind: "apache" } as const, flags: { [flag]: value } };
  const spec = clusterSpec(
    role === "master" ? { masters: { ...clusterSpec().masters, ...node } } : { agents: [agentGroup(node)] },
  );
  return apacheRules.some((rule) => rule.id === "apache-flag" && rule.check(spec, {}).length > 0);
}

describe("a flag of image: apache", () => {
  for (const [role, flag, refused, accepted] of [
    ["master", "registry", "zookeeper", "log_storage"],
    ["master", "user_sorter", "random", "drf"],
    ["master", "authenticators", "com_example_Kerberos", "crammd5"],
    ["master", "http_authenticators", "com_example_Tokens", "basic"],
    ["master", "http_framework_authenticators", "com_example_Tokens", "basic"],
    ["agent", "authenticatee", "com_example_Kerberos", "crammd5"],
    ["agent", "http_authenticators", "basic,com_example_Tokens", "basic,jwt"],
    ["agent", "domain_socket_location", "systemd:mesos-agent.socket", "/run/agent.sock"],
    ["agent", "container_logger", "org_apache_mesos_LogrotateContainerLogger"],
    ["agent", "resource_estimator", "org_apache_mesos_FixedResourceEstimator"],
    ["agent", "qos_controller", "org_apache_mesos_LoadQoSController"],
    ["agent", "secret_resolver", "com_example_Vault"],
  ] as const) {
    it(`is refused if the ${role} would exit: --${flag}=${refused}`, () => {
      assert.equal(isRefused(role, flag, refused), true);
      if (accepted !== undefined) assert.equal(isRefused(role, flag, accepted), false);
    });
  }
});
