import assert from "node:assert/strict";
import { markdownPreview } from "../../../automation/preview/formats/markdown";
import { previewRows } from "../../../automation/preview/formats/summary";
import { textPreview } from "../../../automation/preview/formats/text";
import type { PreviewReport } from "../../../automation/preview/report";
import { wrapped } from "../../../automation/terminal/wrap";
import { rowLines } from "../../../core/update/rows/text";
import { type Chain, type Settings, type Step, stepsOf } from "../../helpers/losses/chain";
import { chains } from "../../helpers/losses/chains";
import { db } from "../../helpers/losses/edits/small-cluster";
import { uneditedKeys } from "../../helpers/losses/keys";
import { Repository } from "./repository";

const values: Readonly<Record<string, string>> = {
  hostKey1: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl",
  registry: "localhost:5000",
};

function filledIn(text: string): string {
  return text
    .replaceAll(/<address(\d)>/g, "192.0.2.$1")
    .replaceAll(/<(\w+)>/g, (_, key: string) => values[key] ?? key);
}

/** Previews an edit as a pull request does. */
async function previewOf({ tool, files = {} }: Chain, { before, after }: Step): Promise<PreviewReport> {
  const file = tool === "pulumi up" ? "Pulumi.name.yaml" : "cluster.yaml";
  const textOf = (settings: Settings): string => {
    // Unit tests have no Docker Compose, so the one service of the Compose file is written inline.
    const isCompose = JSON.stringify(settings).includes("compose.yaml");
    const inline = isCompose && { containers: { db: { ...db, volumes: ["tables:/data"] } } };
    const cluster = { ...settings, ...inline, confirm: undefined };
    const head = { apiVersion: "mesos-matrix/v1", kind: "Cluster", name: "name" };
    return filledIn(
      JSON.stringify(
        tool === "pulumi up" ? { config: { "mesos-matrix:cluster": cluster } } : { ...head, cluster },
      ),
    );
  };
  using repository = new Repository({
    ...files,
    identity: "",
    knownHosts: "",
    archive: "",
    [file]: textOf(before),
  }).commit();
  repository.write(file, textOf(after));
  return await repository.preview(file);
}

describe("a preview at 80 columns is short and plain, and names only edited keys", () => {
  for (const chain of chains)
    for (const step of stepsOf(chain))
      it(`if ${step.title}`, async () => {
        const report = await previewOf(chain, step);
        const text = textPreview(report);
        assert.deepEqual(report.problems, []);
        assert.deepEqual(uneditedKeys(report, step.after, step.before), []);
        const rows = previewRows(report);
        const lines = wrapped(text, 80).trimEnd().split("\n");
        assert.ok(lines.length <= (rows.length > 1 ? 16 : 8), lines.join("\n"));
        for (const format of [text, markdownPreview(report).replaceAll(/^## |`/g, "")]) {
          const [first = ""] = format.replace(report.subject, "").split("\n");
          assert.ok(first.length <= 80, first);
        }
        assert.doesNotMatch(
          rowLines(rows).join("\n"),
          /[{}]|\["|-applied|\bprox(?:y|ies)|resolver|work_dir|\/(?:etc|tmp|var|run)\/|--(?!ttl)\w|generated/,
        );
        const losses = report.cluster?.changes.flatMap((change) => change.losses) ?? [];
        assert.equal(rows.flatMap((row) => row.losses).length, losses.length);
        for (const row of rows) assert.ok(row.losses.length === 0 || row.effects.length > 0, text);
      });
});
