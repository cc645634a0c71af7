import assert from "node:assert/strict";
import { newPrivateKey } from "../../../core/security/authority";
import { secretsToHide } from "../../../core/security/keys";
import { planCluster } from "../../../core/plan/cluster";
import { SecretFilter } from "../../../core/plan/hidden/filter";
import { Scratch } from "../../helpers/harness";
import { FakeDocker, useFakeDocker } from "../fake-docker";
import { clusterSpec, planInputs } from "../fixtures";

describe("a secured cluster's keys", function () {
  this.timeout(120_000);

  it("are hidden in what a test prints, apart from the BEGIN and END lines", async () => {
    using scratch = new Scratch();
    const [pem, tokenKey] = [await newPrivateKey(), "5f0c1a7e9b3d4c2a8e6f7d1b0a9c3e5d"];
    scratch.file("key.pem", pem);
    scratch.file("token-key", tokenKey);
    scratch.file(
      "credentials",
      JSON.stringify({ credentials: [{ principal: "test", secret: "pw-of-test" }] }),
    );
    using fake = new FakeDocker(`tar -c -f - -C '${scratch.path}' "$(basename "$3")"`);
    const masters = { ...clusterSpec().masters, image: { kind: "apache" } } as const;
    const plan = planCluster(clusterSpec({ tls: true, authentication: true, masters }), planInputs());
    const restore = useFakeDocker(fake.folder);
    const filter = new SecretFilter().declare(await secretsToHide(plan).finally(restore));
    const [begin = "", ...rest] = pem.trim().split("\n");
    assert.equal(filter.known(pem), `${begin}\n[secret]\n${rest.at(-1) ?? ""}\n`);
    assert.equal(filter.known(`${rest[3] ?? ""} ${tokenKey}`), "[secret] [secret]");
    assert.equal(filter.known(`pw-of-test ${btoa("test:pw-of-test")}`), "[secret] [secret]");
  });
});
