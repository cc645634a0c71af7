import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { cli, clusterText, Scratch, tearDown, uniqueName } from "../helpers/harness";
import { addressOf } from "../helpers/mesos";

const SECRET = "s3cret-of-ops";

describe("a cluster that requires HTTP authentication", function () {
  this.timeout(600_000);
  const name = uniqueName("it");
  const scratch = new Scratch();

  after(() => tearDown(name, scratch));

  it("becomes ready when the readiness check uses the configured credentials", async () => {
    const credentials = { secret: { file: scratch.file("credentials", `ops ${SECRET}\n`) } };
    const cluster = {
      mesos: { version: "1.4.3", image: "apache" },
      flags: { authenticate_http_readonly: "true", credentials, http_credentials: credentials },
    };
    const file = scratch.file("c.yaml", clusterText(cluster, name));
    const { code, stdout, stderr } = await cli(["up", file]);
    assert.equal(code, 0, stderr);
    const master = await addressOf(`${name}-master-1`, 5050);
    assert.equal((await fetch(`http://${master}/metrics/snapshot`)).status, 401);
    const inspected = await docker(["container", "inspect", `${name}-master-1`, `${name}-agent-1`]);
    assert.ok(![stdout, stderr, inspected].some((text) => text.includes(SECRET)), "a secret was leaked");
  });
});
