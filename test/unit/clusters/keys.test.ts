import assert from "node:assert/strict";
import { basename } from "node:path";
import { newPrivateKey } from "../../../core/security/authority";
import { secretsToHide } from "../../../core/security/keys";
import { planCluster } from "../../../core/plan/cluster";
import { SecretFilter } from "../../../core/redaction/filter";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, planInputs } from "../fixtures";

describe("a secured cluster's keys", () => {
  const machine = useFakeMachine();

  it("are hidden in what a test prints, apart from the BEGIN and END lines", async () => {
    const pem = await newPrivateKey();
    const tokenKey = "5f0c1a7e9b3d4c2a8e6f7d1b0a9c3e5d";
    const credentials = JSON.stringify({ credentials: [{ principal: "test", secret: "pw-of-test" }] });
    const texts: Record<string, string> = { "key.pem": pem, "token-key": tokenKey, credentials };
    const masters = { ...clusterSpec().masters, image: { kind: "apache" } } as const;
    const plan = planCluster(clusterSpec({ tls: true, authentication: true, masters }), planInputs());
    for (const { name, uploads } of plan.containers)
      machine.add(name, {
        files: Object.fromEntries(uploads.map(({ path }) => [path, texts[basename(path)] ?? ""])),
      });
    const filter = new SecretFilter().declare(await secretsToHide(plan));
    const [begin = "", ...rest] = pem.trim().split("\n");
    assert.equal(filter.known(pem), `${begin}\n[secret]\n${rest.at(-1) ?? ""}\n`);
    assert.equal(filter.known(`${rest[3] ?? ""} ${tokenKey}`), "[secret] [secret]");
    assert.equal(filter.known(`pw-of-test ${btoa("test:pw-of-test")}`), "[secret] [secret]");
  });
});
