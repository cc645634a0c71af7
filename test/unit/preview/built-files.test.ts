import assert from "node:assert/strict";
import { textPreview } from "../../../automation/preview/formats/text";
import { previewExitCode } from "../../../automation/preview/report";
import { appText, configNames, configText, Repository } from "./repository";

const keys = { apps: [{ file: "out/web.json" }], agents: [{ count: 1, resources: "file://out/resources" }] };
const matrix = (cluster: object = keys): string =>
  configText("matrix", cluster, { test: { command: ["true"], build: ["make"] } });
const unbuilt = ["out/resources", "out/web.json"].map((name) => `${name} (missing before test.build)`);

describe("preview of a matrix whose build writes its app and resource files", () => {
  it("lists them as not compared, whichever side lacks them", async () => {
    using repository = new Repository({ "matrix.yaml": matrix() }).commit();
    const check = async (): Promise<void> => {
      const report = await repository.preview("matrix.yaml");
      assert.deepEqual([report.problems, report.doubts, report.notCompared], [[], [], unbuilt]);
      assert.match(textPreview(report), /the same, except for 2 paths not compared/);
    };
    await check();
    repository.write("out/web.json", appText(32));
    await check();
    repository.commit().remove("out");
    await check();
  });

  it("still shows the other changes", async () => {
    using repository = new Repository({ "matrix.yaml": matrix() }).commit();
    repository.write("matrix.yaml", matrix({ ...keys, masters: { count: 3 } }));
    assert.match(textPreview(await repository.preview("matrix.yaml")), /1 cell changed/);
  });

  it("does not rule out changes if only one side names such a file", async () => {
    using repository = new Repository({ "matrix.yaml": matrix({}) }).commit();
    repository.write("matrix.yaml", matrix({ apps: keys.apps }));
    const text = textPreview(await repository.preview("matrix.yaml"));
    assert.match(text, /changes cannot be ruled out[^]*only one side names out\/web\.json/);
  });

  it("still refuses a missing file if there is no build", async () => {
    using repository = new Repository({ "matrix.yaml": configText("matrix", keys) }).commit();
    assert.match((await repository.preview("matrix.yaml")).problems.join(), /no such file/);
  });
});

describe("preview in a checkout in which nothing was built", () => {
  const mounts = [{ source: "out/executor.jar", target: "/opt/executor.jar" }];

  for (const kind of ["cluster", "matrix", "stack"] as const) {
    it(`compares a ${kind} without its mounts and its ignored app and resource files`, async () => {
      const name = configNames[kind];
      const config = (count: number): string => configText(kind, { ...keys, masters: { count, mounts } });
      using repository = new Repository({ ".gitignore": "out/\n", [name]: config(1) }).commit();
      const same = await repository.preview(name);
      assert.deepEqual([same.problems, same.notCompared?.length, previewExitCode(same, true)], [[], 3, 10]);
      repository.write(name, config(3));
      assert.match(textPreview(await repository.preview(name)), /master-3|1 cell changed/);
    });
  }

  it("still refuses a mount that up would refuse anywhere", async () => {
    const config = configText("cluster", { masters: { mounts: [{ source: "/", target: "/host" }] } });
    using repository = new Repository({ "cluster.yaml": config }).commit();
    assert.match((await repository.preview("cluster.yaml")).problems.join(), /whole machine/);
  });
});
