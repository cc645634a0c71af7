import assert from "node:assert/strict";
import type { Endpoints } from "../../../automation/clusters/access/endpoints";
import { clusterVariables, withVariables } from "../../../automation/clusters/access/test-variables";
import { isTestVariable } from "../../../core/model/spec/container-variables";
import { planCluster } from "../../../core/plan/cluster";
import type { TestLibmesos } from "../../../core/model/test-libmesos";
import { Scratch } from "../../helpers/harness";
import { clusterSpec, planInputs } from "../fixtures";

describe("the variables that down tells a shell to unset", () => {
  it("are all that a cluster with every feature gives a test", () => {
    using scratch = new Scratch();
    const node = { address: "192.0.2.1:1" };
    const endpoints = {
      zookeeper: "zk://192.0.2.1:2181/mesos",
      socks: "127.0.0.1:1",
      leader: node,
      masters: [node],
      leaderAddress: node,
      dns: node,
      loadBalancer: node,
      marathon: { leader: node },
      containers: [{ key: "db", host: "192.0.2.1", ports: [{ ...node, port: 5432 }] }],
    } as unknown as Endpoints;
    const libmesos = { library: "libmesos.so", setsAddress: true } as TestLibmesos;
    const plan = planCluster(clusterSpec(), planInputs());
    const names = Object.keys(
      clusterVariables(plan, endpoints, { out: scratch.path, inside: undefined, libmesos }),
    );
    const secured = ["MESOS_MATRIX_SECRET", "MESOS_MATRIX_CA_FILE", "LIBPROCESS_SSL_KEY_FILE"];
    assert.deepEqual(
      [...names, ...secured].filter((name) => !isTestVariable(name)),
      [],
    );
  });

  it("are none of the user's own settings", () => {
    assert.deepEqual(["MESOS_MATRIX_PULUMI_ROOT", "no_proxy", "SSL_CERT_FILE"].filter(isTestVariable), []);
  });
});

describe("variable expansion in a test command", () => {
  const known = { MESOS_MATRIX_MASTER: "10.0.0.1:5050", MESOS_MATRIX_CELL: "a $& b" };

  it("expands a known variable anywhere in an argument", () => {
    assert.equal(withVariables("http://${MESOS_MATRIX_MASTER}/state", known), "http://10.0.0.1:5050/state");
    assert.equal(withVariables("${MESOS_MATRIX_CELL}", known), "a $& b");
  });

  it("leaves unknown variables and other shell syntax unchanged", () => {
    const text = "${MESOS_MATRIX_MARATHON} ${MESOS_MATRIX_MASTER:-none} $MESOS_MATRIX_MASTER ${toString}";
    assert.equal(withVariables(text, known), text);
  });
});
