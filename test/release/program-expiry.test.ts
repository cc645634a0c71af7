import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { LABEL } from "../../core/model/labels";
import { inventory } from "../../core/inventory/known-clusters";
import { consentIn } from "../helpers/consent";
import { type Running, uniqueName } from "../helpers/harness";
import { debian } from "../helpers/containers-example";
import { mesos, now } from "../helpers/team";
import { fails, library, Project, succeeds } from "../helpers/library-project";

describe("the ttl of a program's cluster", function () {
  this.timeout(600_000);

  it("is set once, even if an earlier cluster of that name has left its lease", async () => {
    const name = uniqueName("ttl");
    using project = new Project(name);
    project.file(
      "index.js",
      `new (require(${JSON.stringify(library)}).Cluster)("c", ${JSON.stringify({ name, mesos, ttl: "2h" })});`,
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

  it("can be removed and added without a replacement, whereas deleting data needs consent", async () => {
    const name = uniqueName("ttl");
    using project = new Project(name);
    const db = { image: debian, command: ["sleep", "infinity"], init: true, volumes: ["rows:/data"] };
    const up = (settings: object, ...options: string[]): Running => {
      const all = JSON.stringify({ name, mesos, ...settings });
      project.file("index.js", `new (require(${JSON.stringify(library)}).Cluster)("c", ${all});`);
      return project.start("up", ...now, ...options);
    };
    const hoursLeft = async (): Promise<number | undefined> => {
      const { expires } = (await inventory()).find((one) => one.name === name)!;
      return expires === undefined ? undefined : Math.round((Date.parse(expires) - Date.now()) / 3_600_000);
    };
    await project.must("stack", "init", "dev");
    try {
      await succeeds(up({ containers: { db }, ttl: "9h" }));
      await docker(["exec", `${name}-db`, "touch", "/data/row"]);
      const ids = await project.ids();
      await succeeds(up({ containers: { db } }));
      assert.equal(await hoursLeft(), undefined);
      await succeeds(up({ containers: { db }, ttl: "2h" }));
      assert.equal(await hoursLeft(), 2);

      const { stdout } = await fails(up({ ttl: "2h" }), /deletes stored data, so it was refused/);
      assert.deepEqual(await project.ids(), ids);
      await succeeds(up({ ttl: "2h" }, "--config", `mesos-matrix:confirm=${consentIn(stdout) ?? ""}`));
      assert.equal(await docker(["volume", "ls", "--quiet", "--filter", `name=${name}.*rows`]), "");
    } finally {
      await project.must("destroy", ...now);
    }
  });
});
