import assert from "node:assert/strict";
import { load } from "../helpers/load";
import { MergeRequest } from "../helpers/merge-request";
import { PullRequest } from "../helpers/pull-request";

const { combinePreviews } = load("packages/toolchain/action/comment.js") as {
  combinePreviews: (previews: readonly string[], about: object) => string;
};
const current = "examples/ci";
const released = "test/fixtures/earlier-workflows/0.8.0";
const previews = {
  prod: "## mesos-matrix: prod: 1 change, all dangerous; loses tasks\n\n### agents of prod\n",
  staging: "## mesos-matrix: staging: no change\n",
  dev: "## mesos-matrix: dev: 1 change; nothing is lost\n\n### apps of dev\n",
};
const both = "## mesos-matrix: prod: 1 change, all dangerous; loses tasks · 1 without losses";
const firstLine = (text: string): string => text.split("\n")[0] ?? "";

function pullRequest(workflows: string): PullRequest {
  const pull = new PullRequest(workflows);
  for (const [name, text] of Object.entries({ ...previews, broken: "" })) pull.repository.write(name, text);
  return pull;
}

const inMatrix = (file: string, index: number): Record<string, string> => ({
  ACTION_MATRIX: JSON.stringify({ file }),
  ACTION_JOB_INDEX: String(index),
  ACTION_JOB_TOTAL: "2",
});

describe("the comment on a GitHub pull request", () => {
  for (const [title, workflows] of Object.entries({
    "today's workflows": current,
    "those of 0.8.0": released,
  })) {
    it(`shows every step of a job, then a failed preview, and names its commit, with ${title}`, () => {
      using pull = pullRequest(workflows);
      assert.ok(pull.job([{ file: "prod" }, { file: "staging" }]));
      const comment = pull.comment();
      assert.equal(firstLine(comment), both);
      assert.match(comment, new RegExp(`For commit ${pull.repository.head}[^]*agents of prod`));

      pull.newRun();
      assert.equal(pull.job([{ file: "broken" }]), false);
      const failed = pull.comment({ id: 11, conclusion: "failure" });
      assert.match(firstLine(failed), /`broken`: the preview failed, so losses cannot be ruled out$/);
      assert.doesNotMatch(failed, /prod|hunter2/);
    });
  }

  it("begins with the worst headline, as the action's own summary does", () => {
    using pull = pullRequest(current);
    const verdicts = ["1 ends tasks", "2 may delete data", "1 deletes data", "nothing is lost"];
    const texts = verdicts.map((verdict, i) => `## mesos-matrix: s${i}: 3 changes; ${verdict}\n`);
    for (const [i, text] of texts.entries()) pull.upload(`a${i}`, text);
    const worst = "## mesos-matrix: s2: 3 changes; 1 deletes data · 2 more to check";
    assert.deepEqual([pull.comment(), combinePreviews(texts, {})].map(firstLine), [worst, worst]);
  });

  it("shows every job of a job matrix", () => {
    using pull = pullRequest(current);
    for (const [i, file] of ["prod", "staging"].entries()) assert.ok(pull.job([{ file }], inMatrix(file, i)));
    assert.equal(firstLine(pull.comment()), both);
  });

  it("says that jobs are missing if a job matrix shares the artifact of 0.8.0 @long", () => {
    using pull = pullRequest(released);
    for (const [i, file] of ["prod", "staging"].entries()) assert.ok(pull.job([{ file }], inMatrix(file, i)));
    assert.match(firstLine(pull.comment()), /only 1 of 2 jobs is shown.*losses cannot be ruled out/);
  });

  it("lets a job replace a preview only when it is run again @long", () => {
    using pull = pullRequest(released);
    pull.upload("mesos-matrix-preview", previews.prod);
    assert.equal(pull.job([{ file: "staging" }]), false);
    assert.ok(pull.job([{ file: "staging" }], { GITHUB_RUN_ATTEMPT: "2" }));
    assert.equal(firstLine(pull.comment()), firstLine(previews.staging));
  });

  it("reports inputs that the action refuses @long", () => {
    using pull = pullRequest(released);
    assert.equal(pull.job([{ file: "prod", "working-directory": "gone" }]), false);
    assert.match(firstLine(pull.comment()), /the preview failed/);
  });

  it("withdraws a good answer for a new or failed run, and ignores an older run", () => {
    using pull = pullRequest(current);
    const line = (run: object, action?: string): string => firstLine(pull.comment(run, action));
    assert.equal(line({ id: 9 }, "requested"), "");
    for (const name of ["staging", "dev"] as const) pull.upload(name, previews[name]);
    const good = "## mesos-matrix: 2 previews; nothing is lost";
    assert.equal(line({ id: 9 }), good);
    assert.equal(line({ id: 9 }, "requested"), good);
    assert.match(line({ id: 10 }, "requested"), /has not finished, so losses cannot be ruled out$/);
    // The artifacts of the first attempt still exist.
    assert.match(line({ id: 10, run_attempt: 2, conclusion: "failure" }), /a job failed.*2 without losses$/);
    for (const older of [{ id: 9 }, { id: 10 }, { id: 12, head_sha: pull.repository.base }])
      assert.match(line(older), /a job failed/);
    assert.equal(line({ id: 10, run_attempt: 3 }), good);
    pull.newRun();
    assert.match(line({ id: 11 }), /could not be downloaded, so losses cannot be ruled out$/);
  });

  it("fits many long previews, and keeps the headline of each @long", () => {
    using pull = pullRequest(current);
    for (let i = 0; i < 8; i++)
      pull.upload(
        `a${i}`,
        `## mesos-matrix: s${i}: 1 dangerous; nothing is lost\n${"- `é`\n".repeat(500)}\n<details>\n${"x\n".repeat(30_000)}</details>`,
      );
    const comment = pull.comment();
    assert.ok(comment.length < 65_000);
    assert.match(firstLine(comment), /s0: 1 dangerous; nothing is lost · 7 more to check$/);
    assert.equal(comment.match(/^## mesos-matrix: s\d: 1 dangerous; nothing is lost$/gm)?.length, 8);
    assert.doesNotMatch(comment, /<details>/);
  });

  it("compares with the base that was merged, or that the branch left, and not with a stale base.sha", () => {
    using pull = pullRequest(current);
    const { repository } = pull;
    const commit = (): string => {
      repository.git("commit", "--quiet", "--allow-empty", "-m", "someone else's");
      return repository.git("rev-parse", "HEAD").trim();
    };
    repository.git("checkout", "--quiet", "--detach", repository.base);
    const tip = commit();
    repository.git("merge", "--quiet", "--no-edit", repository.head);
    pull.job([{ file: "prod" }]);
    assert.equal(pull.against, tip);

    repository.git("update-ref", "refs/remotes/origin/main", tip);
    pull.job([{ file: "prod" }], { ACTION_HEAD: commit(), GITHUB_BASE_REF: "main" });
    assert.equal(pull.against, tip);
  });
});

describe("the note on a GitLab merge request", () => {
  for (const [title, folder] of Object.entries({ "today's job": current, "that of 0.8.0": released })) {
    it(`shows every job of the latest pipeline, with ${title}`, async () => {
      using merge = new MergeRequest(folder);
      assert.match(firstLine(await merge.job(1, "staging", previews.staging, 2)), /only 1 of 2 jobs/);
      const note = await merge.job(1, "prod", previews.prod, 2);
      assert.equal(firstLine(note), both);
      assert.match(note, /For commit c0ffee1[^]*agents of prod/);

      const next = await merge.job(2, "staging", previews.staging, 2);
      assert.match(firstLine(next), /`prod`: no preview of this commit has arrived/);
      assert.equal(await merge.job(1, "prod", previews.prod, 2), next);
      assert.match(firstLine(await merge.job(2, "prod", "", 2)), /`prod`: the preview failed/);
      assert.equal(
        firstLine(await merge.job(2, "prod", previews.dev, 2)),
        "## mesos-matrix: 2 previews; nothing is lost",
      );
    });
  }

  it("withdraws a good answer if mesos-matrix could not be installed, except in an older pipeline", async () => {
    using merge = new MergeRequest(current);
    const good = await merge.job(2, "dev", previews.dev);
    assert.equal(await merge.job(1, "dev", undefined), good);
    assert.match(
      await merge.job(3, "dev", undefined),
      /^.*failed before its preview.*\n\nFor commit c0ffee3\.$/,
    );
    assert.equal(firstLine(await merge.job(3, "dev", previews.dev)), firstLine(previews.dev));
  });

  it("ignores another user's marker, and deletes a second note of its own @long", async () => {
    using merge = new MergeRequest(current);
    const body = "<!-- mesos-matrix preview -->\n## an earlier answer";
    merge.notes = [
      { id: 1, author: { id: 2 }, body: `${body}\n<!-- pipeline 99 -->` },
      ...[2, 3].map((id) => ({ id, author: { id: 1 }, body })),
    ];
    assert.equal(firstLine(await merge.job(1, "dev", previews.dev)), firstLine(previews.dev));
    assert.deepEqual(
      merge.notes.map(({ id }) => id),
      [1, 2],
    );
  });
});
