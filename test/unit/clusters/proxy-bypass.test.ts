import assert from "node:assert/strict";
import { withProxyBypass } from "../../../automation/clusters/access/proxy-bypass";

const leader = { address: "10.200.16.21:5050" };
const endpoints = {
  leader,
  masters: [leader, { address: "10.200.16.22:5050" }],
  agents: [{ address: "10.200.17.1:5051" }],
  marathon: { all: [{ address: "10.200.16.31:8080" }] },
  dns: { address: "10.200.16.41:53", domain: "mesos" },
  loadBalancer: { address: "10.200.16.51:80" },
  hostIp: "10.200.16.1",
};
const variables = { MESOS_MATRIX_MASTER: leader.address, MESOS_MATRIX_HOST_IP: "10.200.16.2" };
const proxy = "http://ann:secret@proxy.example:3128";

describe("withProxyBypass", () => {
  it("adds the cluster's addresses, subnet and domain to the user's no_proxy", () => {
    const inherited = { HTTP_PROXY: proxy, no_proxy: ".corp, git", NO_PROXY: "wiki" };
    const env = withProxyBypass(variables, endpoints, inherited);
    assert.deepEqual(env.no_proxy?.split(","), [
      ...[".corp", "git", "wiki", "localhost", "127.0.0.1"],
      ...["16.21", "16.22", "17.1", "16.31", "16.41", "16.51", "16.1", "16.2"].map((end) => `10.200.${end}`),
      ...[".mesos", "10.200.16.0/20"],
    ]);
    assert.equal(env.NO_PROXY, env.no_proxy);
    assert.doesNotMatch(JSON.stringify(env), /secret/);
    assert.deepEqual(withProxyBypass(env, endpoints, inherited), env, "applying it again changes nothing");
  });

  it('adds no exceptions if no proxy is set or no_proxy is already "*"', () => {
    assert.deepEqual(withProxyBypass(variables, endpoints, { http_proxy: "", no_proxy: "a" }), variables);
    assert.equal(withProxyBypass(variables, endpoints, { all_proxy: proxy, NO_PROXY: "*" }).no_proxy, "*");
  });

  it("honours a proxy and a no_proxy list that are set in test.env", () => {
    const env = withProxyBypass({ ...variables, http_proxy: proxy, no_proxy: "mine" }, endpoints, {});
    assert.match(env.no_proxy ?? "", /^mine,.*10\.200\.16\.21/);
  });

  it("exempts only loopback addresses if the cluster is reached through tunnels", () => {
    const env = withProxyBypass({ MESOS_MATRIX_MASTER: "127.0.0.1:4000" }, endpoints, { http_proxy: proxy });
    assert.equal(env.no_proxy, "localhost,127.0.0.1");
  });

  it("adds the cluster to http.nonProxyHosts if the JVM is configured to use a proxy", () => {
    const env = withProxyBypass(variables, endpoints, {
      MAVEN_OPTS: '-Dhttp.proxyHost=p -Dhttp.proxyPassword=secret -Dhttp.nonProxyHosts="*.corp|git"',
      _JAVA_OPTIONS: "-Dhttp.nonProxyHosts=wiki -Xmx1g",
    });
    assert.deepEqual(env, {
      ...variables,
      _JAVA_OPTIONS:
        "-Xmx1g -Dhttp.nonProxyHosts=wiki|*.corp|git|localhost|127.0.0.1|10.200.16.*|10.200.17.*|*.mesos",
    });
  });
});
