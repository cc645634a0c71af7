import assert from "node:assert/strict";
import { condaChannel } from "../../../core/images/sources/openjdk";

describe("the channel from which agents get a version of Java", () => {
  const channel = (condarc?: string, env = {}): string =>
    condaChannel({
      env,
      home: "/home/ann",
      read: (file) =>
        file === "/home/ann/.condarc" && condarc !== undefined ? Buffer.from(condarc) : undefined,
    });

  it("is conda-forge, unless conda's settings name a mirror", () => {
    assert.equal(channel(), "conda-forge");
    assert.equal(channel("channels: [broken"), "conda-forge");
    assert.equal(channel("channel_alias: https://a.example/conda/"), "https://a.example/conda/conda-forge");
    assert.equal(
      channel("channel_alias: https://a.example", { CONDA_CHANNEL_ALIAS: "https://b.example" }),
      "https://b.example/conda-forge",
    );
    assert.equal(
      channel("channel_alias: https://a.example\ncustom_channels: { conda-forge: https://c.example }"),
      "https://c.example/conda-forge",
    );
  });
});
