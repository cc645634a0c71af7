import assert from "node:assert/strict";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { githubSteps, UserRepository } from "./ci-steps";
import { root } from "./harness";

type Values = Readonly<Record<string, string>>;

/** Stands in for GitHub's CLI. Like the real one, it fails if there is nothing to download. */
const gh = `
case "$*" in
"run download "*" --name "*) mkdir -p "$7" && cp -r "$HUB/artifacts/$5/." "$7" ;;
"run download "*) cp -r "$HUB"/artifacts/* "$5" ;;
*GET*/pulls*) jq -r "\${*: -1}" "$HUB/pulls.json" ;;
*GET*) jq -r "\${*: -1}" "$HUB/comments.json" ;;
*) jq --rawfile body comment.md --arg method "$3" \\
     '(if $method == "POST" then . else [] end) + [{ id: 1, user: { login: "github-actions[bot]" }, $body }]' \\
     "$HUB/comments.json" > "$HUB/new.json" && mv "$HUB/new.json" "$HUB/comments.json" ;;
esac`;

/** Prints the previewed file as its preview, which saves starting the product. An empty file fails. */
const product =
  '#!/bin/bash\necho "$3" > "$HUB/against"\ntest -s "$2" || { echo "token hunter2" >&2; exit 3; }\ncat "$2"\n';

/** A pull request on an imitation of GitHub, which runs the action's scripts and a pair of preview workflows. */
export class PullRequest implements Disposable {
  readonly repository = new UserRepository("README", "1", "2");
  readonly #hub = path.join(this.repository.folder, "..", "hub");
  readonly #workflows: string;

  /** @param workflows the folder of the workflows, relative to our repository */
  constructor(workflows: string) {
    this.#workflows = path.join(root, workflows);
    for (const name of ["core/launch", "packages/toolchain/action"])
      cpSync(path.join(root, name), path.join(this.#hub, name), { recursive: true });
    for (const name of ["cache", "setup"]) this.#write(`packages/toolchain/${name}.js`, "");
    this.#write("bin/mesos-matrix", product);
    this.#write("comments.json", "[]");
    this.#write("pulls.json", JSON.stringify([{ number: 7, head: { sha: this.repository.head } }]));
    this.repository.program("gh", gh);
    this.repository.program("node", `exec "${process.execPath}" "$@"`);
  }

  /** The last preview's `--against`. */
  get against(): string {
    return readFileSync(path.join(this.#hub, "against"), "utf8").trim().replace("--against=", "");
  }

  /** Runs a job with one step of the action for each set of inputs. Returns whether all steps and uploads succeeded. */
  job(steps: readonly Values[], variables: Values = {}): boolean {
    const { jobs } = parse(readFileSync(path.join(this.#workflows, "github-preview.yml"), "utf8")) as {
      jobs: { preview: { steps: { with: Values }[] } };
    };
    const temp = mkdtempSync(path.join(this.#hub, "job-"));
    const passed = steps.map((inputs, i) => {
      const env = {
        HUB: this.#hub,
        RUNNER_TEMP: temp,
        GITHUB_JOB: "preview",
        GITHUB_OUTPUT: path.join(temp, `outputs-${i}`),
        ACTION_INPUTS: JSON.stringify({ ...jobs.preview.steps.at(-1)?.with, ...inputs }),
        ACTION_BASE: this.repository.base,
        ACTION_HEAD: this.repository.head,
        ...variables,
      };
      const run =
        'start=$HUB/packages/toolchain/action/start.sh; bash $start plan; trap "bash $start report" EXIT; bash $start run';
      const { code } = this.repository.step({ run, env });
      const outputs = readFileSync(env.GITHUB_OUTPUT, "utf8");
      const output = (name: string): string =>
        new RegExp(`^${name}<<.*\\n(.*)`, "m").exec(outputs)?.[1] ?? "";
      const isTaken = existsSync(path.join(this.#hub, "artifacts", output("artifact")));
      if (isTaken && output("overwrite") !== "true") return false;
      this.upload(output("artifact"), readFileSync(path.join(output("upload"), "preview.md"), "utf8"));
      return code === 0;
    });
    return passed.every(Boolean);
  }

  upload(artifact: string, preview: string): void {
    this.#write(`artifacts/${artifact}/preview.md`, preview);
  }

  /** Starts another run, which has no artifacts yet. */
  newRun(): void {
    rmSync(path.join(this.#hub, "artifacts"), { recursive: true, force: true });
  }

  /** Runs the comment's workflow, and returns the visible text of the only comment. */
  comment(run: object = {}, action = "completed"): string {
    const workflowRun = {
      ...{
        id: 10,
        run_attempt: 1,
        conclusion: "success",
        head_sha: this.repository.head,
        head_branch: "topic",
      },
      head_repository: { owner: { login: "forker" } },
      ...run,
    };
    const context = {
      github: { event: { action, workflow_run: workflowRun }, repository: "a/b", token: "t" },
    };
    const folder = mkdtempSync(path.join(this.#hub, "comment-"));
    for (const step of githubSteps(
      path.join(this.#workflows, "github-preview-comment.yml"),
      "comment",
      context,
    )) {
      const env = { ...step.env, HUB: this.#hub, FOLDER: folder };
      const { code, stderr } = this.repository.step({ run: `cd "$FOLDER"\n${step.run}`, env });
      assert.equal(code, 0, stderr);
    }
    const comments = JSON.parse(readFileSync(path.join(this.#hub, "comments.json"), "utf8")) as {
      body: string;
    }[];
    assert.ok(comments.length <= 1);
    return (comments[0]?.body ?? "").replaceAll(/^<!--.*-->$/gm, "").trim();
  }

  [Symbol.dispose](): void {
    this.repository[Symbol.dispose]();
  }

  #write(name: string, text: string): void {
    const file = path.join(this.#hub, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text, { mode: 0o755 });
  }
}
