import assert from "node:assert/strict";
import { browse } from "../helpers/cluster-browser";
import { cli, Scratch, succeeds, uniqueName } from "../helpers/harness";

describe("connect --open with a local cluster that speaks TLS", function () {
  this.timeout(600_000);
  const name = uniqueName("browser");

  before(async () => {
    using scratch = new Scratch();
    const cluster = { mesos: { version: "1.11.0", image: "apache" }, tls: true, masters: { count: 3 } };
    const content = {
      apiVersion: "mesos-matrix/v1",
      kind: "Cluster",
      name,
      cluster: { ...cluster, readyTask: true },
    };
    await succeeds(cli(["up", scratch.file("cluster.yaml", JSON.stringify(content))], { seconds: 500 }));
  });
  after(() => cli(["down", name]));

  it("trusts every node, so that a standby's page shows a task's files", async () => {
    await using browser = await browse(`mesos-matrix connect ${name} --open`);
    await browser.shows(/master-1\s+https:/);
    await browser.click(/^master-/, "standby");
    await browser.click(/^files$/);
    await browser.shows(/stderr[^]*stdout/);
  });

  it("says what to do on a machine without a display", async () => {
    const env = { BROWSER: process.env.CHROMIUM ?? "chromium", DISPLAY: "", WAYLAND_DISPLAY: "" };
    const { code, stderr } = await cli(["connect", name, "--open"], { env });
    assert.equal(code, 3);
    assert.match(stderr, new RegExp(`DISPLAY is not set\\n.*a browser elsewhere.*connect ${name}\\n`));
  });
});
