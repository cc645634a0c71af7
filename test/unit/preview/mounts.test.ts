import assert from "node:assert/strict";
import { textPreview } from "../../../automation/preview/formats/text";
import { configText, Repository } from "./repository";

describe("preview of a change in a mount", () => {
  async function shown(source: string, change: (repository: Repository) => void): Promise<string> {
    const config = configText("cluster", { masters: { mounts: [{ source, target: "/conf" }] } });
    using repository = new Repository({ "cluster.yaml": config, "conf/a": "old" }).commit();
    change(repository);
    return textPreview(await repository.preview("cluster.yaml"));
  }

  it("promises the new files inside a mounted folder", async () => {
    assert.match(await shown("conf", (one) => one.write("conf/a", "new")), /mounts show the new files/);
  });

  it("warns that a file mounted by itself keeps its old contents", async () => {
    assert.match(await shown("conf/a", (one) => one.write("conf/a", "new")), /keep the old contents/);
  });

  it("warns about a folder that git would remove and create again", async () => {
    assert.match(await shown("conf", (one) => one.move("conf/a", "conf/b")), /keep the old contents/);
  });
});
