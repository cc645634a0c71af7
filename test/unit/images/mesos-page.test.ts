import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { Scratch } from "../../helpers/harness";

const folder = path.resolve(packageRoot, "images/mesos/page");

type FileTarget = Readonly<Record<string, string>>;

/** The functions in page.js that can run without a browser. */
const page = createRequire(__filename)(path.join(folder, "page.js")) as {
  addressOf(pid: string): string;
  ago(seconds: number | undefined, now: number): string;
  fileSize(bytes: number): string;
  formatResources(resources: object): string;
  parseFragment(hash: string): FileTarget | undefined;
  filesLink(task: object): string;
  safeLink(url: string | undefined): string | undefined;
  sandboxOf(state: object, target: FileTarget | undefined): string | undefined;
  tasksOf(state: object): { running: { id: string }[]; ended: { id: string }[] };
};

const task = (id: string, changed: number, more: object = {}): object => ({
  id,
  name: id,
  framework_id: "F",
  executor_id: "",
  slave_id: "S0",
  state: "TASK_RUNNING",
  resources: {},
  statuses: [{ state: "TASK_RUNNING", timestamp: changed }],
  ...more,
});

describe("master web UI", () => {
  it("is served as one self-contained HTML file with its script safely inlined", () => {
    using scratch = new Scratch();
    execFileSync(path.join(folder, "install.sh"), [scratch.path]);
    const webui = scratch.at("share/mesos/webui");
    const html = readFileSync(path.join(webui, "index.html"), "utf8");
    assert.equal(html.match(/<\/?script\b/g)?.length, 2);
    assert.doesNotMatch(html, /<[^>]+(?:src=|href="(?!data:))/);
    assert.ok(html.includes(readFileSync(path.join(folder, "page.js"), "utf8")));
    assert.ok(html.trimEnd().endsWith("</html>"));
    // Mesos releases before 1.6 serve the page from this path.
    assert.equal(readFileSync(path.join(webui, "master/static/index.html"), "utf8"), html);
  });

  it("never inserts text as HTML", () => {
    const script = readFileSync(path.join(folder, "page.js"), "utf8");
    assert.doesNotMatch(script, /innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\b/);
  });

  it("links to a framework's URL only if it is a web address", () => {
    assert.equal(page.safeLink("https://example.test/"), "https://example.test/");
    for (const url of [undefined, "", "javascript:alert(1)", " javascript:alert(1)", "data:text/html,x"]) {
      assert.equal(page.safeLink(url), undefined);
    }
  });

  it("lists running and ended tasks separately, newest first", () => {
    const framework = {
      tasks: [task("old", 1), task("new", 2)],
      completed_tasks: [task("done", 3)],
      unreachable_tasks: [task("lost", 4)],
    };
    // Releases before 1.2 have no unreachable tasks.
    const completed = { tasks: [], completed_tasks: [task("first", 1)] };
    const { running, ended } = page.tasksOf({
      frameworks: [framework],
      completed_frameworks: [completed],
    });
    assert.deepEqual(
      [running, ended].map((tasks) => tasks.map(({ id }) => id)),
      [
        ["new", "old"],
        ["lost", "done", "first"],
      ],
    );
  });

  it("builds the sandbox link for both command tasks and tasks in a task group", () => {
    const executors = [{ id: "a&b=c#/é", directory: "/runs/1" }];
    const agent = {
      frameworks: [
        { id: "other", executors: [{ id: "a&b=c#/é", directory: "/no" }], completed_executors: [] },
      ],
      completed_frameworks: [{ id: "F", executors: [], completed_executors: executors }],
    };
    const command = page.parseFragment(page.filesLink(task("a&b=c#/é", 1)));
    assert.equal(page.sandboxOf(agent, command), "/runs/1");
    const container = { value: "C", parent: { value: "P" } };
    const grouped = task("t", 1, {
      executor_id: "a&b=c#/é",
      statuses: [{ state: "TASK_RUNNING", timestamp: 1, container_status: { container_id: container } }],
    });
    assert.equal(page.sandboxOf(agent, page.parseFragment(page.filesLink(grouped))), "/runs/1/containers/C");
    assert.equal(page.sandboxOf(agent, page.parseFragment(page.filesLink(task("gone", 1)))), undefined);
    assert.equal(page.parseFragment("#"), undefined);
  });

  it("formats resources and sizes in a human-readable form", () => {
    assert.equal(
      page.formatResources({ disk: 10, ports: "[1-2]", mem: 2048, cpus: 0.1 + 0.2 }),
      "0.3 cpus, 2 GB mem, 10 MB disk",
    );
    assert.equal(page.formatResources({ cpus: 0, mem: 0 }), "none");
    assert.deepEqual(
      [999, 18_920, 5e9].map((bytes) => page.fileSize(bytes)),
      ["999 bytes", "18.92 kB", "5 GB"],
    );
    assert.deepEqual(
      [100, 40, -5000, -90_000, -200_000].map((seconds) => page.ago(seconds + 1e9, (1e9 + 41) * 1000)),
      ["just now", "just now", "1 h ago", "25 h ago", "2 days ago"],
    );
    assert.equal(page.addressOf("slave(1)@[::1]:5051"), "[::1]:5051");
  });
});
