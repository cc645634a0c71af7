import assert from "node:assert/strict";
import { annotationLines } from "../../../automation/preview/formats/github-annotations";
import { markdownPreview } from "../../../automation/preview/formats/markdown";
import { textPreview } from "../../../automation/preview/formats/text";
import { preview } from "../../../automation/preview/preview";
import { Scratch } from "../../helpers/harness";

/** Previews a change, and returns it in every format. */
async function previewOf(before: object, after: object): Promise<string> {
  using scratch = new Scratch();
  const [against, file] = [before, after].map((config, i) =>
    scratch.file(`${i}.yaml`, JSON.stringify({ apiVersion: "mesos-matrix/v1", name: "a", ...config })),
  );
  const signal = new AbortController().signal;
  const report = await preview({ file: file!, against, yes: false, onProgress: () => undefined, signal });
  return [textPreview(report), markdownPreview(report), annotationLines(report), JSON.stringify(report)].join(
    "\n",
  );
}

const cluster = (value: string): object => ({
  mesos: { image: "apache" },
  masters: { env: { A: `${value}-1` } },
  agents: [{ flags: { executor_environment_variables: JSON.stringify({ B: `${value}-2` }) } }],
  marathon: { version: "1.7.216" },
  apps: [
    {
      id: "/web",
      cmd: `serve ${value}-3`,
      env: { C: `${value}-3`, SHORT: value.slice(0, 6), [value === "hush-old" ? "GONE" : "NEW"]: value },
      labels: { D: `${value}-4` },
      fetch: [{ uri: `https://me:${value}-5@example.com/a?e=${value}-6` }],
      container: {
        docker: { image: `web:${value.length}`, parameters: [{ key: "f", value: `${value}-7` }] },
      },
    },
  ],
});

const matrix = (value: string, show?: string[]): object => ({
  kind: "Matrix",
  cluster: cluster(value),
  axes: { mesos: ["1.11.0"] },
  test: { command: ["true"], env: { G: `${value}-8` }, show },
});

describe("a preview of hidden values", () => {
  it("says which of a cluster's values changed, and not to what", async () => {
    const [before, after] = ["hush-old", "hushed-new"].map((value) => ({
      kind: "Cluster",
      cluster: { ...cluster(value), mesos: { version: "1.11.0", image: "apache" } },
    }));
    const text = await previewOf(before!, after!);
    assert.doesNotMatch(text, /hush/);
    for (const line of [
      ...["A changed", "--executor_environment_variables changed", "cmd changed", "env.C changed"],
      ...[
        "env.SHORT changed",
        "env.GONE removed",
        "env.NEW added",
        "labels.D changed",
        "fetch[0].uri changed",
      ],
      ...["container.docker.parameters[0].value changed", 'container.docker.image "web:8" -> "web:10"'],
    ])
      assert.ok(text.includes(`  ${line} `), `${line}\n${text}`);
  });

  it("does the same for a matrix", async () => {
    const text = await previewOf(matrix("hush-old"), matrix("hushed-new"));
    assert.doesNotMatch(text, /hush/);
    assert.match(text, /masters\.env\.A changed/);
  });

  it("does not quote a value that is invalid, on either side", async () => {
    const [good, bad] = ["true", "hush"].map((MESOS_QUIET) => ({
      kind: "Cluster",
      cluster: { mesos: { version: "1.11.0", image: "apache" }, masters: { env: { MESOS_QUIET } } },
    }));
    for (const text of [await previewOf(good!, bad!), await previewOf(bad!, good!)]) {
      assert.match(text, /\[secret\] is neither true nor false, which MESOS_QUIET/);
      assert.doesNotMatch(text, /hush/);
    }
  });

  it("shows a variable only if both sides name it", async () => {
    const only = (value: string, show?: string[]): object => ({
      ...matrix(value, show),
      cluster: cluster("x"),
    });
    assert.match(
      await previewOf(only("hush-old", ["G"]), only("hush-new", ["G"])),
      /G hush-old-8 -> hush-new-8/,
    );
    assert.doesNotMatch(await previewOf(only("hush-old"), only("hush-new", ["G"])), /hush/);
  });
});
