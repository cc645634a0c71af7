import assert from "node:assert/strict";
import { markdownPreview } from "../../../automation/preview/formats/markdown";
import { textPreview } from "../../../automation/preview/formats/text";
import { previewExitCode } from "../../../automation/preview/report";
import { configText, Repository } from "./repository";

const agents = (count: number): string => configText("cluster", { agents: [{ count }] });
const firstLine = (text: string): string => text.split("\n")[0] ?? "";

describe("a preview of a branch that is behind", () => {
  function behind(): Repository {
    const repository = new Repository({ "cluster.yaml": agents(1) }).commit();
    repository.git("branch", "topic");
    repository.write("cluster.yaml", agents(3));
    repository.commit().git("switch", "--quiet", "topic");
    return repository.commit();
  }

  it("says so in its first line, and names the way to see only its own changes", async () => {
    using repository = behind();
    const text = textPreview(await repository.preview("cluster.yaml", "main"));
    assert.match(firstLine(text), / \(branch behind\): 1 change; it ends tasks/);
    assert.match(text, /1 commit behind main.*--against main\.\.\./);
    repository.git("merge", "--quiet", "main");
    assert.doesNotMatch(textPreview(await repository.preview("cluster.yaml", "main")), /behind|ahead/);
  });

  it("shows only its own changes against main...", async () => {
    using repository = behind();
    for (const against of ["main...", "main...HEAD"]) {
      const report = await repository.preview("cluster.yaml", against);
      assert.match(textPreview(report), /: no change\nthis branch is 1 commit behind main, and only its own/);
      assert.equal(previewExitCode(report, true), 0);
    }
  });

  it("keeps the dots of main... together in Markdown", async () => {
    using repository = behind();
    assert.match(
      markdownPreview(await repository.preview("cluster.yaml", "main...")),
      /against `main\.\.\.`/,
    );
  });

  it("refuses main... if the histories are unrelated", async () => {
    using repository = behind();
    repository.git("checkout", "--quiet", "--orphan", "new");
    repository.write("README.md", "another history");
    await assert.rejects(
      repository.commit().preview("cluster.yaml", "main..."),
      /shares no commit with main/,
    );
  });
});

describe("a preview of a file that only the base has", () => {
  const prod = "infra/Pulumi.prod.yaml";
  const staging = "infra/Pulumi.staging.yaml";
  const stacks = (keys: object = {}): Repository =>
    new Repository({
      "infra/Pulumi.yaml": "name: mesos-matrix\nruntime: nodejs\nmain: bin/program.js\n",
      [prod]: configText("stack", keys),
      [staging]: configText("stack", { agents: [{ count: 2 }] }),
    }).commit();

  it("says that the file is deleted, even with its folder, and what removing its cluster loses", async () => {
    using repository = stacks();
    for (const gone of [prod, "infra"]) {
      repository.remove(gone);
      const report = await repository.preview(prod);
      for (const text of [textPreview(report), markdownPreview(report)]) {
        assert.match(firstLine(text), /: file deleted; removing its cluster loses all tasks and data$/);
        assert.match(text, /stays until `pulumi destroy`/);
      }
      assert.deepEqual([previewExitCode(report, false), previewExitCode(report, true)], [0, 10]);
    }
  });

  it("mentions it in the preview of another stack, in case its own job was deleted too", async () => {
    using repository = stacks();
    repository.remove(prod);
    assert.match(
      textPreview(await repository.preview(staging)),
      /deleted or renamed: infra\/Pulumi\.prod\.yaml/,
    );
  });

  it("shows a deleted matrix's cells as removed", async () => {
    using repository = new Repository({ "matrix.yaml": configText("matrix", {}) }).commit();
    repository.remove("matrix.yaml");
    assert.match(firstLine(textPreview(await repository.preview("matrix.yaml"))), /1 cell removed/);
  });

  it("follows a renamed file, whichever of its names the workflow has", async () => {
    using repository = stacks();
    const live = "infra/Pulumi.live.yaml";
    repository.git("mv", prod, live);
    const report = await repository.preview(prod);
    assert.deepEqual(report, await repository.preview(live));
    assert.match(
      textPreview(report),
      /moved from infra\/Pulumi\.prod\.yaml\nthis assumes `pulumi stack rename`/,
    );
  });

  it("loses the cluster of a renamed stack, unless its config names it", async () => {
    for (const [keys, ending] of [
      [{}, /: 1 change; it deletes data and ends tasks$/],
      [{ name: "shop" }, /: no change$/],
    ] as const) {
      using repository = stacks(keys);
      repository.git("mv", prod, "infra/Pulumi.live.yaml");
      assert.match(firstLine(textPreview(await repository.preview(prod))), ending);
    }
  });

  it("takes a copy under another stack's name for the same cluster", async () => {
    using repository = stacks();
    repository.write("infra/Pulumi.old.yaml", configText("stack", {}));
    assert.match(
      firstLine(textPreview(await repository.preview(prod, "infra/Pulumi.old.yaml"))),
      /: no change$/,
    );
  });

  it("still reports a file that neither side has as a problem", async () => {
    using repository = stacks();
    assert.match((await repository.preview("clutser.yaml")).problems.join(), /there is no such file/);
  });
});

describe("the advice on a dangerous change", () => {
  it("asks for a confirmation only if `up` would refuse the change", async () => {
    for (const [kind, file, advice] of [
      ["cluster", "cluster.yaml", /--yes/],
      ["stack", "Pulumi.dev.yaml", /pulumi up`? only warns .*, unless it would delete stored data/],
    ] as const) {
      using repository = new Repository({ [file]: configText(kind, { agents: [{ count: 2 }] }) }).commit();
      repository.write(file, configText(kind, { agents: [{ count: 1 }] }));
      const report = await repository.preview(file);
      for (const text of [textPreview(report), markdownPreview(report)]) {
        assert.match(text, advice);
        assert.equal(/--yes|To apply it/.test(text), kind === "cluster");
      }
    }
  });
});
