import assert from "node:assert/strict";
import { cluster, clusterFile, matrix, matrixFile, refusals } from "./problems";

describe("the user's own flags with authentication: true", () => {
  const executors = "agents: [{ flags: { authenticate_http_executors: true } }]";

  for (const [keys, path] of [
    ["masters: { flags: { authenticate_agents: true } }", "masters.flags.authenticate_agents"],
    [
      "masters: { flags: { authenticate_http_frameworks: true } }",
      "masters.flags.authenticate_http_frameworks",
    ],
    ["flags: { authenticate_http_readonly: true }", "flags.authenticate_http_readonly"],
    [executors, "agents[0].flags.authenticate_http_executors"],
  ])
    it(`may rely on the flags that the key sets: ${keys}`, () => {
      cluster(clusterFile(`mesos: "1.11.0"\nauthentication: true\n${keys}`));
      refusals(() => cluster(clusterFile(`mesos: "1.11.0"\n${keys}`)), `cluster.${path}: invalid`);
    });

  it("still need a key for tokens if the build may lack OpenSSL", () => {
    const image = "{ custom: { repository: example/mesos, tag: own } }";
    const keys = `mesos: { version: "1.11.0", image: ${image} }\nauthentication: true\n${executors}`;
    assert.match(
      refusals(
        () => cluster(clusterFile(keys)),
        "cluster.agents[0].flags.authenticate_http_executors: invalid",
      )[0]?.message ?? "",
      /--jwt_secret_key/,
    );
    cluster(clusterFile(`${keys}\ntls: true`));
  });
});

describe("the password in test.command", () => {
  const password = "${MESOS_MATRIX_SECRET}";
  const notes = (...command: string[]): string => {
    const rest = `axes: { authentication: [true] }\ntest: ${JSON.stringify({ command })}`;
    return (matrix(matrixFile('mesos: "1.11.0"', rest)).notes ?? []).join("\n");
  };

  it("gets a warning if no shell expands it", () => {
    for (const command of [
      ["curl", "-u", `test:${password}`],
      ["curl", "-u", "test:$MESOS_MATRIX_SECRET"],
      ["sh", "test.sh", password],
      ["sh", "-c", 'login "$0"', password],
    ])
      assert.match(
        notes(...command),
        /^test\.command: .* reaches the test unchanged.*\n {2}read MESOS_MATRIX_SECRET.*$/,
      );
  });

  it("is accepted in a shell's script", () => {
    assert.equal(notes("sh", "-c", `login ${password}`), "");
    assert.equal(notes("timeout", "5", "/bin/bash", "-ec", "login $MESOS_MATRIX_SECRET"), "");
  });
});
