import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import * as path from "node:path";
import { promisify } from "node:util";
import { createLinter } from "actionlint";
import { parse } from "yaml";
import { githubSteps, UserRepository } from "../helpers/ci-steps";
import { root } from "../helpers/harness";

const folder = path.join(root, "examples", "ci");
const example = (name: string): string => path.join(folder, name);
const earlierPreview = path.join(root, "test/fixtures/earlier-workflows/github-preview.yml");
const recorded = (name: string, place: UserRepository): unknown =>
  JSON.parse(
    readFileSync(path.join(root, "test/fixtures/events", name), "utf8")
      .replaceAll("HEAD_SHA", place.head)
      .replaceAll("BASE_SHA", place.base),
  );

const config = (masters: number): string =>
  [
    "apiVersion: mesos-matrix/v1",
    "kind: Cluster",
    "cluster:",
    '  mesos: { version: "1.11.0", image: simulator }',
    "  masters:",
    `    count: ${masters}`,
    "",
  ].join("\n");

describe("the example CI configuration for previews", function () {
  it("contains valid GitHub workflows that never expose secrets to a fork's code", async () => {
    const lint = await createLinter();
    const files = readdirSync(folder).filter((name) => name.startsWith("github"));
    assert.ok(files.length >= 2);
    for (const name of files) {
      const text = readFileSync(example(name), "utf8");
      assert.deepEqual(lint(text, name), [], name);
      assert.equal(text.includes("pull_request_target"), false, name);
    }
    const permissions = (name: string): unknown =>
      (parse(readFileSync(example(name), "utf8")) as { permissions: unknown }).permissions;
    assert.deepEqual(permissions("github-matrix.yml"), { contents: "read" });
    assert.deepEqual(permissions("github-preview.yml"), { contents: "read" });
    assert.deepEqual(permissions("github-preview-comment.yml"), {
      actions: "read",
      "pull-requests": "write",
    });
    const comment = readFileSync(example("github-preview-comment.yml"), "utf8");
    assert.doesNotMatch(comment, /uses:|npm|npx|node |mesos-matrix preview "/);
  });

  it("validates against GitLab's pipeline schema", () => {
    const files = readdirSync(folder).filter((name) => /^gitlab-.*\.yml$/.test(name));
    assert.deepEqual(files, ["gitlab-docker.yml", "gitlab-matrix.yml", "gitlab-preview.yml"]);
    const cli = path.join(root, "node_modules", "gitlab-ci-local", "dist", "index.js");
    const validate = (text: string): { status: number | null; output: string } => {
      using place = new UserRepository(".gitlab-ci.yml", text, text);
      place.git("remote", "add", "origin", "git@gitlab.example:group/project.git");
      const options = { cwd: place.folder, encoding: "utf8", timeout: 60_000 } as const;
      const { status, stdout, stderr } = spawnSync(process.execPath, [cli, "--list"], options);
      return { status, output: stdout + stderr };
    };
    for (const name of files) {
      const text = readFileSync(example(name), "utf8");
      const { status, output } = validate(text);
      assert.equal(status, 0, output);
      assert.match(output, /json schema validated/);
      assert.notEqual(
        validate(text.replace("paths:", "path:")).status,
        0,
        "the schema rejects an unknown key",
      );
    }
  });

  it("produces a Markdown summary and config file annotations for a pull request", () => {
    using place = new UserRepository("cluster.yaml", config(1), config(3));
    const event = recorded("github-pull-request.json", place);
    const ran = githubSteps(earlierPreview, "preview", { github: { event } }).map((step) => ({
      ...step,
      ...place.step(step),
    }));
    for (const { run, code, stderr } of ran) assert.equal(code, 0, `${run}\n${stderr}`);
    assert.match(place.read("preview/preview.md"), /registry-loss/);
    assert.equal(readFileSync(place.summary, "utf8"), place.read("preview/preview.md"));
    const output = ran.map(({ stdout }) => stdout).join("");
    assert.match(output, /^::warning file=cluster\.yaml,line=6::masters\.count: count 1 -> 3/m);
  });

  it("fails the job with error annotations if the config is invalid", () => {
    using place = new UserRepository("cluster.yaml", config(1), config(2));
    const event = recorded("github-pull-request.json", place);
    const ran = githubSteps(earlierPreview, "preview", { github: { event } }).map((step) => ({
      ...step,
      ...place.step(step),
    }));
    const previews = ran.filter(({ run }) => run.includes('preview "$CONFIG"'));
    assert.deepEqual(
      previews.map(({ code }) => code),
      [2, 2],
    );
    assert.match(previews[1]?.stdout ?? "", /^::error file=cluster\.yaml,line=6::.*count/m);
    assert.match(place.read("preview/preview.md"), /1 problem/);
  });

  it("posts the preview as a comment on a fork's pull request without running the fork's code", () => {
    using place = new UserRepository("cluster.yaml", config(1), config(3));
    const event = recorded("github-workflow-run.json", place);
    place.write("../artifact.md", "## mesos-matrix: the preview");
    place.write("../pulls.json", JSON.stringify(recorded("github-pulls.json", place)));
    const bot = { login: "github-actions[bot]" };
    const mark = "<!-- mesos-matrix preview -->";
    const others = [
      { id: 1, user: { login: "jane" }, body: `${mark} says Jane` },
      { id: 3, user: bot, body: "another workflow's" },
    ];
    place.write("../comments.json", JSON.stringify(others));
    // A fake `gh` that replays GitHub's responses, filters them with jq like the real one, and records its
    // arguments.
    place.program(
      "gh",
      [
        `printf '%s\\n' "$*" >> ../gh.log`,
        `case "$1 $2" in`,
        `"run download") mkdir -p previews/a && cp ../artifact.md previews/a/preview.md ;;`,
        `"api --method")`,
        `  case "$3 $*" in GET*/pulls*) answer=../pulls.json ;; GET*) answer=../comments.json ;; *) exit 0 ;; esac`,
        `  while [ "$1" != --jq ]; do shift; done; jq -r "$2" $answer ;;`,
        `*) exit 1 ;;`,
        `esac`,
      ].join("\n"),
    );
    const context = { github: { event, repository: "someone/framework", token: "the-token" } };
    const post = (): string[] => {
      place.write("../gh.log", "");
      for (const step of githubSteps(example("github-preview-comment.yml"), "comment", context)) {
        const { code, stderr } = place.step(step);
        assert.equal(code, 0, `${step.run}\n${stderr}`);
      }
      return place.read("../gh.log").trim().split("\n");
    };
    const calls = post();
    assert.equal(calls[0], "run download 4711 --dir previews");
    const comments = "repos/someone/framework/issues";
    assert.equal(calls.at(-1), `api --method POST ${comments}/7/comments --field body=@comment.md`);
    assert.equal(
      place.read("comment.md").replaceAll(/\n+/g, "\n"),
      `${mark}\n## mesos-matrix: the preview\nFor commit ${place.head}.\n<!-- run 4711.1.1 -->\n`,
    );
    // A second run must update the existing preview comment and leave other comments alone.
    const own = { id: 2, user: bot, body: `${mark}\n## an old preview` };
    place.write("../comments.json", JSON.stringify([...others, own]));
    assert.equal(post().at(-1), `api --method PATCH ${comments}/comments/2 --field body=@comment.md`);
    assert.equal(existsSync(path.join(place.folder, "pwned")), false);
    assert.equal(calls.join().includes("the-token"), false);
  });

  it("updates its existing note on a GitLab merge request instead of adding another", async () => {
    // Start with a full page of notes, so that the preview note lands on the second page.
    const notes = Array.from({ length: 100 }, (_, i) => ({ id: i + 1, body: "somebody's" }));
    const asked: string[] = [];
    const server = createServer((request, response) => {
      let body = "";
      request.setEncoding("utf8").on("data", (chunk: string) => (body += chunk));
      request.on("end", () => {
        asked.push(
          `${request.method ?? ""} ${request.url ?? ""} ${String(request.headers["private-token"])}`,
        );
        if (request.method === "POST")
          notes.push({ id: notes.length + 1, ...(JSON.parse(body) as { body: string }) });
        if (request.method === "PUT") Object.assign(notes.at(-1) ?? {}, JSON.parse(body));
        const page = Number(new URL(request.url ?? "", "http://gitlab").searchParams.get("page") ?? 1);
        response.setHeader("x-next-page", notes.length > page * 100 ? page + 1 : "");
        response.end(JSON.stringify(notes.slice((page - 1) * 100, page * 100)));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    try {
      using place = new UserRepository("cluster.yaml", config(1), config(3));
      const [template, job, note] = Object.values(
        parse(readFileSync(example("gitlab-preview.yml"), "utf8")) as Record<
          string,
          {
            variables: Record<string, string | number>;
            script: string[];
            after_script: string[];
            environment?: object;
          }
        >,
      );
      assert.ok(template && job && note);
      // Only the job that runs none of the merge request's code gets the token.
      assert.equal(job.environment, undefined);
      assert.equal(note.variables.GIT_STRATEGY, "empty");
      for (const run of job.script) {
        const variables = Object.entries(template.variables).map(([name, value]) => [name, String(value)]);
        const env: Record<string, string> = {
          ...(Object.fromEntries(variables) as Record<string, string>),
          CI_MERGE_REQUEST_DIFF_BASE_SHA: place.base,
        };
        const { code, stderr } = place.step({ run, env });
        assert.equal(code, 0, `${run}\n${stderr}`);
      }
      assert.match(place.read("previews/cluster.yaml/preview.md"), /registry-loss/);
      const env = {
        CONFIG: "cluster.yaml",
        PATH: process.env.PATH ?? "",
        CI_API_V4_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/v4`,
        CI_PROJECT_ID: "12",
        CI_MERGE_REQUEST_IID: "7",
        PREVIEW_TOKEN: "the-token",
      };
      symlinkSync(root, path.join(place.folder, "mesos-matrix"));
      for (const times of [1, 2]) {
        for (const line of note.after_script) {
          // Run this command asynchronously, because the fake GitLab server runs in this process.
          const options = { cwd: place.folder, env, timeout: 60_000 };
          await promisify(execFile)("bash", ["-eo", "pipefail", "-c", line], options);
        }
        assert.equal(notes.length, 101, `after ${times}`);
      }
      assert.match(notes[100]?.body ?? "", /^<!-- mesos-matrix preview -->\n## mesos-matrix/);
      assert.deepEqual(
        asked.map((line) => line.split(" ")[0]),
        ["GET", "POST", "GET", "GET", "PUT"],
      );
      assert.ok(asked.every((line) => line.endsWith(" the-token")));
    } finally {
      server.close();
    }
  });
});
