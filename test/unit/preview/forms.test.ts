import assert from "node:assert/strict";
import type { CellSpec } from "../../../core/model/spec/spec";
import type { Change } from "../../../core/model/changes";
import { annotationLines } from "../../../automation/preview/formats/github-annotations";
import { markdownPreview } from "../../../automation/preview/formats/markdown";
import { compareMatrices } from "../../../automation/preview/matrix";
import { preview } from "../../../automation/preview/preview";
import {
  type ClusterPreview,
  previewExitCode,
  previewSchema,
  type PreviewReport,
} from "../../../automation/preview/report";
import { textPreview } from "../../../automation/preview/formats/text";
import { commentLimit } from "../../../core/base/markdown";
import { dangers } from "../../../core/mesos/dangers";
import { matrix, matrixFile } from "../config/problems";
import { useWorkingFolder } from "../../helpers/scratch";

const hostile = "`|<img src=x>@everyone [x](http://h)\u001b[2J\u202e#1 **b**";

const change = (subject: string, what: string): Change => ({
  subject,
  reasons: [{ what, key: `${subject}.attributes` }],
  touched: [{ kind: "container", key: "agent-1", operation: "replace" }],
  consequences: [{ about: "tasks", text: "agent-1 registers under a new id, and the tasks there are lost" }],
  dangers: ["tasks-lost"],
  losses: [],
  kept: [],
});

function report(changes: readonly Change[], part: Partial<ClusterPreview> = {}): PreviewReport {
  return {
    schema: previewSchema,
    subject: "cluster.yaml",
    against: "HEAD (1234567)",
    doubts: [],
    problems: [],
    matrix: undefined,
    annotations: [],
    cluster: {
      name: "test",
      changes,
      steps: ["remove, then recreate, all at the same time: agent-1"],
      dangers: dangers()
        .filter(({ id }) => id === "tasks-lost")
        .map((danger) => ({ ...danger, confirmed: false })),
      notes: [],
      remarks: [],
      pulumi: [],
      ...part,
    },
  };
}

/** Strips code blocks and spans from Markdown. */
function outsideCode(text: string): string {
  return text.replace(/^(`{3,})text\n[^]*?\n\1$/gm, "").replace(/(?<!`)(`+)(?!`)[^\n]*?(?<!`)\1(?!`)/g, "");
}

describe("Markdown preview", () => {
  it("puts user input in code spans, so that Markdown does not interpret it", () => {
    const text = markdownPreview(
      report([change(hostile, `rack:${hostile} -> b`)], {
        remarks: [hostile],
        cautions: [hostile],
        pulumi: undefined,
      }),
    );
    const rest = outsideCode(text);
    for (const trap of ["@everyone", "<img", "](http", "**b**", "\u001b", "\u202e"]) {
      assert.equal(rest.includes(trap), false, `${trap} in:\n${rest}`);
    }
    assert.match(text, /@everyone/);
  });

  it("leaves the plain words of a sentence out of code spans", () => {
    const remarks = ["`up` refuses addresses outside 10.0.0.0/24, such as @ann's: run `down` first"];
    assert.match(
      markdownPreview(report([change("masters", "a -> b")], { cautions: remarks })),
      /^> `up` refuses addresses outside `10\.0\.0\.0\/24`, such as `@ann's`: run `down` first$/m,
    );
  });

  it("keeps commits, versions and a sentence's punctuation out of code spans", () => {
    const remarks = ["agent-1, agent-2 (see `up`) offer cpus(web) on cgroup v1 (1.8.1 -> 1.11.0)"];
    const text = markdownPreview({
      ...report([change("masters", "a -> b")], { cautions: remarks }),
      against: "HEAD (54e8b41)",
    });
    assert.match(text, /^Compared with HEAD \(54e8b41\)\. /m);
    assert.ok(
      text.includes("> `agent-1`, `agent-2` (see `up`) offer `cpus(web)` on cgroup v1 (1.8.1 -> 1.11.0)\n"),
      text,
    );
  });

  it("stays within the comment size limit even if there are hundreds of changes", () => {
    const many = Array.from({ length: 500 }, (_, i) => ({
      ...change(`app /${"b".repeat(200)}-${i}`, "a -> b"),
      dangers: [],
    }));
    const text = markdownPreview(report(many));
    assert.ok(text.length <= commentLimit, String(text.length));
    const shown = [...text.matchAll(/^\| +\| \*\*/gm)].length;
    const left = Number(/^_(\d+) more are left out here/m.exec(text)?.[1]);
    assert.equal(shown + left, 500);
    assert.ok(shown > 20);
    const folded = /<details><summary>(\d+) more<\/summary>/.exec(text)?.[1];
    assert.equal(Number(folded), shown - 20);
    assert.equal([...text.matchAll(/<details>/g)].length, [...text.matchAll(/<\/details>/g)].length);
  });

  it("distinguishes dangerous from harmless changes, in Markdown and in plain text", () => {
    const harmless: Change = {
      subject: "readiness",
      reasons: [{ what: "deadline 60 s -> 120 s", key: "readyTimeout" }],
      touched: [],
      consequences: [],
      dangers: [],
      losses: [],
      kept: [],
    };
    const both = report([change("agents[0]", "rack:a -> rack:b"), harmless]);
    for (const text of [markdownPreview(both), textPreview(both, { verbose: true })]) {
      assert.match(text, /2 changes; 1 is dangerous/);
      assert.match(
        text,
        /^(?:!|\| ⚠️) .*Update the agents[^]*Running tasks are lost[^]*^(?:\*|\| +\|) .*readiness/m,
      );
      assert.match(text, /no effect on anything that runs/);
      assert.match(text, /confirm: \[tasks-lost\]/);
    }
  });

  it("has only a headline when nothing changes", () => {
    const text = markdownPreview(report([], { steps: [], dangers: [] }));
    assert.match(text, /: no change$/m);
    assert.doesNotMatch(text, /details|order/);
  });
});

describe("the losses in a preview", () => {
  const quiet: Change = { ...change("db", "a -> b"), consequences: [], dangers: [] };
  const volume = { what: "volume", node: "db", host: "h", volume: "rows" } as const;
  const losing: Change = { ...quiet, losses: [{ ...volume, certainty: "certain", why: "it moves" }] };
  const formats = (one: PreviewReport): string[] => [
    textPreview(one, { verbose: true }),
    markdownPreview(one),
  ];

  it("end the first line, and are listed under their change", () => {
    for (const text of formats(report([losing], { dangers: [] }))) {
      assert.match(
        text,
        /^.*: 1 change; it deletes data\n[^]*its volume `?rows`? on h[^]*rows of db on h: it moves/,
      );
      assert.doesNotMatch(text, /no effect/);
    }
    for (const text of formats(report([{ ...quiet, kept: [volume] }], { dangers: [] }))) {
      assert.match(text, /^.*: 1 change; nothing is lost\n[^]*keeps the volume rows of db/);
      assert.doesNotMatch(text, /no effect/);
    }
  });

  it("are never ruled out by an incomplete comparison", () => {
    const plain = report([quiet]);
    for (const incomplete of [
      { ...plain, doubts: ["x"] },
      { ...plain, notCompared: ["x"] },
      { ...plain, notEvaluated: "x" },
      { ...plain, unreadable: { confirmed: true } },
      report([quiet], { unknown: ["x"] }),
    ])
      for (const text of formats(incomplete)) assert.match(text, /^.*(?:cannot be ruled out|may be lost)\n/);
  });

  it("stay text in a danger's title", () => {
    const marks = (report([]).cluster?.dangers ?? []).map((danger) => ({
      ...danger,
      title: hostile.slice(1),
    }));
    const rest = outsideCode(markdownPreview(report([change("db", "a -> b")], { dangers: marks })));
    assert.doesNotMatch(rest, /@everyone|<img|\]\(http/);
  });
});

describe("terminal preview", () => {
  it("contains no control characters", () => {
    const text = textPreview(report([change(hostile, hostile)]));
    assert.equal(text.includes("\u001b"), false);
    assert.equal(text.includes("\u202e"), false);
  });
});

describe("the preview in GitHub annotation format", () => {
  it("escapes messages, so that they cannot inject a workflow command", () => {
    const lines = annotationLines({
      ...report([]),
      annotations: [
        { file: "a,b:c.yaml", line: 3, level: "warning", message: "one\n::error::two%0A" },
        { file: "x.yaml", line: 1, level: "error", message: "first" },
      ],
    });
    assert.equal(
      lines,
      "::error file=x.yaml,line=1::first\n::warning file=a%2Cb%3Ac.yaml,line=3::one%0A::error::two%250A\n",
    );
  });
});

describe("previewExitCode", () => {
  const dangerous = report([change("agents[0]", "x")]);
  const confirmed = report([change("agents[0]", "x")], {
    dangers: (dangerous.cluster?.dangers ?? []).map((danger) => ({ ...danger, confirmed: true })),
  });
  it("returns 0 for any change without --detailed-exitcode", () => {
    assert.equal(previewExitCode(dangerous, false), 0);
  });
  it("distinguishes no change (0), changes (10) and dangerous changes (11) with --detailed-exitcode", () => {
    assert.deepEqual(
      [report([]), confirmed, dangerous].map((one) => previewExitCode(one, true)),
      [0, 10, 11],
    );
  });
  it("returns 2 for an invalid config", () => {
    assert.equal(previewExitCode({ ...report([]), problems: ["x"] }, true), 2);
  });
  it("returns 10 if the deployed state is uncertain", () => {
    assert.equal(previewExitCode({ ...report([], { dangers: [] }), doubts: ["x"] }, true), 10);
  });
});

describe("matrix preview", () => {
  const of = (mesos: string, agents = "0.28.3") =>
    matrix(
      matrixFile(
        `mesos: { image: simulator }\nagents: [{ version: "${agents}" }]`,
        `axes: { mesos: [${mesos}] }\ntest: { command: ["true"] }`,
      ),
    );

  it("explains which cells were added, removed or made incompatible", () => {
    const { cells, total } = compareMatrices(
      of('"0.28.3", "1.0.4", "1.1.1"', "1.0.4"),
      of('"1.0.4", "1.1.1", "1.3.0"'),
    );
    assert.equal(total, 3);
    assert.deepEqual(
      cells.map(({ cell, change: what }) => [cell, what]),
      [
        ["mesos=1.0.4", "changed"],
        ["mesos=1.1.1", "changed"],
        ["mesos=1.3.0", "added"],
        ["mesos=0.28.3", "removed"],
      ],
    );
    assert.match(cells[2]?.why.join() ?? "", /refused: .*\n.*agent-ignored/);
    const newly = compareMatrices(of('"1.3.0"', "1.3.0"), of('"1.3.0"'));
    assert.equal(newly.cells[0]?.change, "refused");
    assert.match(newly.cells[0].why.join(), /are ignored by masters/);
    const back = compareMatrices(of('"1.3.0"'), of('"1.3.0"', "1.3.0"));
    assert.equal(back.cells[0]?.change, "no longer refused");
  });

  it("lists each cluster setting that changed", () => {
    const before = of('"1.4.3"');
    const change = (cell: CellSpec): CellSpec => ({
      ...cell,
      cluster: {
        ...cell.cluster,
        name: "other",
        masters: { ...cell.cluster.masters, count: 3 },
        readyTimeout: 60,
      },
    });
    const { cells } = compareMatrices(before, { ...before, cells: before.cells.map(change) });
    assert.deepEqual(
      cells.map(({ why }) => why),
      [["masters.count 1 -> 3 and readyTimeout 2m -> 1m"]],
    );
  });

  it("reports a changed test command or timeout", () => {
    const before = of('"1.4.3"');
    const test = { ...before.test, command: ["make", "test"], timeout: 7 };
    const { cells } = compareMatrices(before, { ...before, test });
    const why = ['test.command ["true"] -> ["make","test"] and test.timeout 10m -> 7s'];
    assert.deepEqual(cells, [{ cell: "mesos=1.4.3", change: "changed", why }]);
  });

  it("reports every cell as added for a new matrix", () => {
    const { cells } = compareMatrices(undefined, of('"0.28.3", "1.0.4"'));
    assert.deepEqual(
      cells.map(({ change: what }) => what),
      ["added", "added"],
    );
  });
});

describe("the preview of a matrix file", () => {
  const scratch = useWorkingFolder();

  it("reports no change if an unnamed matrix is compared with an identical commit or file", async () => {
    for (const name of ["matrix.yaml", "copy.yaml"]) scratch.file(name, matrixFile('mesos: "1.11.0"'));
    scratch.git("init", "--quiet");
    scratch.git("add", "matrix.yaml");
    scratch.git("commit", "--quiet", "-m", "first");
    for (const against of ["HEAD", "copy.yaml"]) {
      const { signal } = new AbortController();
      const found = await preview({
        file: "matrix.yaml",
        against,
        yes: false,
        onProgress: () => undefined,
        signal,
      });
      assert.deepEqual([found.doubts, found.problems, found.matrix?.cells], [[], [], []], against);
      assert.match(textPreview(found), /: no change$/m);
      assert.equal(previewExitCode(found, true), 0);
    }
  });
});
