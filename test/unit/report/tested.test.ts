import assert from "node:assert/strict";
import { htmlReport } from "../../../automation/report/formats/html";
import { junitReport } from "../../../automation/report/formats/junit";
import { markdownReport } from "../../../automation/report/formats/markdown";
import type { Build, CellResult } from "../../../automation/report/run-report";
import { placedCell, runReport } from "./fixtures";
import { assertValidJunit } from "./junit-schema";

const build = (role: Build["role"], change: Partial<Build> = {}): Build => ({
  role,
  version: "1.12.0",
  commit: "a".repeat(40),
  built: "2026-01-02 03:04:05",
  image: `sha256:${"b".repeat(64)}`,
  ...change,
});

function cell(index: number, builds: Build[], changed = false): CellResult {
  const project = { commit: "c".repeat(40), changed };
  return {
    ...placedCell({ mesos: `1.12.0-rc${index}` }, index, "passed"),
    simulated: false,
    builds,
    project,
  };
}

describe("what a report says was tested", () => {
  const same = [build("masters"), build("agents")];

  it("is the version, commit, build date, image and project commit, in every format", () => {
    const report = runReport([cell(1, same, true)]);
    const lines = [
      "masters and agents: Mesos 1.12.0, built 2026-01-02 03:04:05",
      `  commit ${"a".repeat(40)}`,
      `  image sha256:${"b".repeat(64)}`,
      `project commit ${"c".repeat(40)}, with changes`,
    ].join("\n");
    for (const format of [markdownReport, htmlReport, junitReport])
      assert.ok(format(report).includes(lines), format.name);
  });

  it("keeps different builds of one cell apart", () => {
    const builds = [
      build("masters"),
      build("agents", { version: "1.4.3" }),
      build("agents", { upgraded: true }),
    ];
    assert.deepEqual(markdownReport(runReport([cell(1, builds)])).match(/^.*: Mesos [\d.]+/gm), [
      "masters: Mesos 1.12.0",
      "agents: Mesos 1.4.3",
      "agents after the upgrade: Mesos 1.12.0",
    ]);
  });

  it("appears once for the cells that share it", () => {
    const text = markdownReport(runReport([cell(1, same), cell(2, same)]));
    assert.match(text, /^`mesos=1\.12\.0-rc1`, `mesos=1\.12\.0-rc2`$/m);
    assert.equal(text.match(/^project commit/gm)?.length, 1);
  });

  it("can be read as plain text in a mail", () => {
    const lines = markdownReport(runReport([cell(1, same), cell(10, [build("masters")])])).split("\n");
    assert.equal(new Set(lines.filter((line) => line.startsWith("|")).map(({ length }) => length)).size, 1);
    assert.deepEqual(
      lines.filter((line) => line.length > 79 || line.includes("<")),
      [],
    );
  });

  it("keeps the text that an image reports as text", async () => {
    const text = "\u001b[2J<script>alert(1)</script>\n```\n@all";
    const report = runReport([cell(1, [build("masters", { version: text, commit: text, built: text })])]);
    assert.doesNotMatch(htmlReport(report), /<script>alert/);
    const [, fence = "", block = ""] = /^(`{3,})text\n([^]*?)\n\1$/m.exec(markdownReport(report)) ?? [];
    assert.deepEqual([fence, block.match(/@all/g)?.length, block.includes("\u001b")], ["````", 3, false]);
    await assertValidJunit(junitReport(report));
  });
});
