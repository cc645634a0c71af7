import assert from "node:assert/strict";
import { type AccessOptions, shellAccess } from "../../../automation/clusters/access/access";
import * as connect from "../../../automation/clusters/access/connect";
import { isTestVariable } from "../../../core/model/spec/container-variables";
import type { TestLibmesos } from "../../../core/model/test-libmesos";
import { replace } from "../../helpers/replace";
import { withEnv } from "../../helpers/with-env";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, samplePlan } from "../fixtures";

const plan = samplePlan(clusterSpec());
const leader = { address: "10.200.16.21:5050", published: "127.0.0.1:4000" };
const endpoints = {
  zookeeper: "zk://10.200.16.11:2181/mesos",
  leader,
  masters: [leader, { address: "10.200.16.22:5050" }],
  agents: [{ address: "10.200.17.1:5051" }],
  marathon: { all: [{ address: "10.200.16.31:8080" }] },
  dns: { address: "10.200.16.41:53", domain: "mesos" },
  loadBalancer: { address: "10.200.16.51:80" },
  containers: [{ key: "db", host: "10.200.16.61", ports: [{ address: "10.200.16.61:5432", port: 5432 }] }],
  hostIp: "10.200.16.1",
};
const proxy = "http://ann:secret@proxy.example:3128";

describe("a test's variables", () => {
  const machine = useFakeMachine("test");

  /** @param shell the user's variables */
  async function variables(shell: object, options: Partial<AccessOptions> = {}, more: object = {}) {
    const inherited = Object.keys(process.env).filter((name) => /_(proxy|opts|options)$/i.test(name));
    using _env = withEnv({ ...Object.fromEntries(inherited.map((name) => [name, undefined])), ...shell });
    replace(connect, "requireEndpoints", () => ({ ...endpoints, ...more }));
    return (
      await shellAccess(plan, { out: machine.path, libmesos: undefined, signal: undefined, ...options })
    ).env;
  }

  it("are all among those that down tells a shell to unset, unlike the user's own settings", async () => {
    const libmesos = { library: "libmesos.so", setsAddress: true } as TestLibmesos;
    const names = Object.keys(
      await variables({}, { libmesos }, { socks: "127.0.0.1:1", leaderAddress: leader }),
    );
    const secured = ["MESOS_MATRIX_SECRET", "MESOS_MATRIX_CA_FILE", "LIBPROCESS_SSL_KEY_FILE"];
    assert.deepEqual(
      [...names, ...secured].filter((name) => !isTestVariable(name)),
      [],
    );
    assert.deepEqual(["MESOS_MATRIX_PULUMI_ROOT", "no_proxy", "SSL_CERT_FILE"].filter(isTestVariable), []);
  });

  it("are expanded anywhere in test.env, while unknown ones and other shell syntax stay", async () => {
    const OTHER = "${MESOS_MATRIX_PROXY} ${MESOS_MATRIX_MASTER:-none} $MESOS_MATRIX_MASTER ${toString}";
    const env = { URL: "http://${MESOS_MATRIX_MASTER}/state", CELL: "${MESOS_MATRIX_CELL}", OTHER };
    assert.partialDeepStrictEqual(await variables({}, { env, cell: "a $& b" }), {
      URL: "http://10.200.16.21:5050/state",
      CELL: "a $& b",
      OTHER,
    });
  });

  it("add the cluster's addresses, subnet and domain to the user's no_proxy, once", async () => {
    const env = await variables({ HTTP_PROXY: proxy, no_proxy: ".corp, git", NO_PROXY: "wiki" });
    assert.deepEqual(env.no_proxy?.split(","), [
      ...[".corp", "git", "wiki", "localhost", "127.0.0.1"],
      ...["16.21", "16.22", "17.1", "16.31", "16.41", "16.51", "16.61", "16.1"].map((end) => `10.200.${end}`),
      ...[".mesos", "10.200.16.0/20"],
    ]);
    assert.equal(env.NO_PROXY, env.no_proxy);
    assert.doesNotMatch(JSON.stringify(env), /secret/);
    assert.deepEqual(await variables({ HTTP_PROXY: proxy, ...env }), env);
  });

  it('add no exceptions if no proxy is set or no_proxy is already "*"', async () => {
    assert.equal((await variables({ http_proxy: "", no_proxy: "a" })).no_proxy, undefined);
    assert.equal((await variables({ all_proxy: proxy, NO_PROXY: "*" })).no_proxy, "*");
  });

  it("honour a proxy and a no_proxy list that are set in test.env", async () => {
    const env = await variables({}, { env: { http_proxy: proxy, no_proxy: "mine" } });
    assert.match(env.no_proxy ?? "", /^mine,.*10\.200\.16\.21/);
  });

  it("exempt only loopback addresses if the cluster is reached at its published ports", async () => {
    const env = await variables({ http_proxy: proxy }, {}, { unrouted: true });
    assert.deepEqual([env.MESOS_MATRIX_MASTER, env.no_proxy], ["127.0.0.1:4000", "localhost,127.0.0.1"]);
  });

  it("add the cluster to http.nonProxyHosts if the JVM is configured to use a proxy", async () => {
    const env = await variables({
      MAVEN_OPTS: '-Dhttp.proxyHost=p -Dhttp.proxyPassword=secret -Dhttp.nonProxyHosts="*.corp|git"',
      _JAVA_OPTIONS: "-Dhttp.nonProxyHosts=wiki -Xmx1g",
    });
    assert.deepEqual(
      [env._JAVA_OPTIONS, env.no_proxy],
      [
        "-Xmx1g -Dhttp.nonProxyHosts=wiki|*.corp|git|localhost|127.0.0.1|10.200.16.*|10.200.17.*|*.mesos",
        undefined,
      ],
    );
  });
});
