import assert from "node:assert/strict";
import * as path from "node:path";
import { docker } from "../../core/engine/docker";
import { LABEL } from "../../core/model/labels";
import { root, uniqueName } from "../helpers/harness";
import { mesos, now } from "../helpers/team";
import { Project } from "../helpers/library-project";

describe("the ttl of a program's cluster", function () {
  this.timeout(600_000);

  it("is set once, even if an earlier cluster of that name has left its lease", async () => {
    const name = uniqueName("ttl");
    using project = new Project(name);
    const library = JSON.stringify(path.join(root, "dist/components/index.js"));
    project.file(
      "index.js",
      `new (require(${library}).Cluster)("c", ${JSON.stringify({ name, mesos, ttl: "2h" })});`,
    );
    const lease = [`${LABEL.cluster}=${name}`, `${LABEL.run}=stack-${name}`, `${LABEL.lease}=extended`];
    await project.must("stack", "init", "dev");
    await docker(["volume", "create", ...lease.map((label) => `--label=${label}`), `${name}-until-0`]);
    try {
      await project.must("up", ...now);
      const format = `{{index .Config.Labels "${LABEL.expires}"}}`;
      const expires = (await docker(["inspect", "-f", format, `${name}-master-1`])).trim();
      assert.equal(Math.round((Date.parse(expires) - Date.now()) / 3_600_000), 2, expires);
      await project.must("preview", "--expect-no-changes");
    } finally {
      await docker(["volume", "rm", "--force", `${name}-until-0`]);
      await project.must("destroy", ...now);
    }
  });
});
