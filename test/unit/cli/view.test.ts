import assert from "node:assert/strict";
import { mock } from "node:test";
import { truncateToWidth } from "../../../automation/terminal/columns";
import { jsonView } from "../../../automation/terminal/json";
import { liveView } from "../../../automation/terminal/live";
import { plainView } from "../../../automation/terminal/plain";
import { statusLine } from "../../../automation/terminal/status-line";
import { cellResult } from "../report/fixtures";

const result = cellResult({ displayName: "mesos=1.7.1", verdict: "passed", reason: "", seconds: 41.4 });

/** A minimal terminal emulator that understands the live view's escape sequences. */
class Screen {
  #lines: string[] = [];

  constructor(
    public columns: number,
    readonly rows: number,
  ) {}

  write(text: string): void {
    // Each erase sequence starts with a carriage return, because the terminal may have echoed ^C on the current line.
    const up = "\u001b[1A\u001b[2K";
    const erased = text.startsWith(`\r${up}`) ? text.split(up).length - 1 : 0;
    this.#lines = this.#lines.slice(0, this.#lines.length - erased);
    const rest = text.slice(text.lastIndexOf(up) + (erased > 0 ? up.length : 1));
    this.#lines.push(...rest.split("\n").slice(0, -1));
  }

  /** Shrinks the screen, wrapping lines that no longer fit. */
  narrow(columns: number): void {
    this.columns = columns;
    this.#lines = this.#lines.flatMap((line) => line.match(new RegExp(`.{1,${columns}}`, "gu")) ?? [""]);
  }

  get lines(): readonly string[] {
    return this.#lines;
  }
}

describe("plainView", () => {
  it("prints a line when a phase starts, but not for progress within the phase", () => {
    let text = "";
    const view = plainView((line) => (text += line));
    view.show({ kind: "started", run: "0a1b2c3d", total: 1, slots: 2 });
    view.show({ kind: "phase", cell: "mesos=1.7.1", phase: "create", text: "" });
    view.show({ kind: "phase", cell: "mesos=1.7.1", phase: "create", text: "3/4 containers" });
    view.show({ kind: "phase", cell: "mesos=1.7.1", phase: "test", text: "line of the test" });
    view.show({ kind: "finished", result });
    assert.equal(text, "1 cell\nmesos=1.7.1: create\nmesos=1.7.1: test\n✓ mesos=1.7.1  41 s\n");
  });

  it("prints a verdict when it is known, and again only if the removal changes it", () => {
    const lines = (verdict: "passed" | "error"): string => {
      let text = "";
      const view = plainView((line) => (text += line));
      view.show({ kind: "judged", result: { ...result, seconds: 38 } });
      view.show({ kind: "finished", result: { ...result, verdict } });
      return text;
    };
    assert.equal(lines("passed"), "✓ mesos=1.7.1  38 s\n");
    assert.match(lines("error"), /^✓ mesos=1\.7\.1 {2}38 s\n. mesos=1\.7\.1 {2}error {2}41 s\n$/);
  });

  it("prints a suggested fix on its own line below the message", () => {
    const message = "the image is too old\n  pull a newer one";
    let text = "";
    plainView((line) => (text += line)).show({ kind: "images", text: message });
    assert.equal(text, `${message}\n`);
    const screen = new Screen(80, 24);
    const status = statusLine(screen);
    status.working(message);
    assert.deepEqual(screen.lines, ["00:00  the image is too old; pull a newer one"]);
    status.rest();
  });

  it("shows all progress and test output in verbose mode", () => {
    let text = "";
    const view = plainView((line) => (text += line), true);
    const phase = { kind: "phase" as const, cell: "mesos=1.7.1" };
    view.show({ ...phase, phase: "create", text: "3/4 containers" });
    const output = { lines: ["\u001b[32mgreen\u001b[0m", "last"], leftOut: 7 };
    view.show({ ...phase, phase: "test", text: "last", output });
    assert.deepEqual(text.split("\n"), [
      "mesos=1.7.1: create",
      "mesos=1.7.1: create: 3/4 containers",
      "mesos=1.7.1: test",
      "mesos=1.7.1 | ... 7 more lines",
      "mesos=1.7.1 | green",
      "mesos=1.7.1 | last",
      "",
    ]);
  });

  it("periodically prints a running test's elapsed time and last output line", () => {
    mock.timers.enable({ apis: ["setInterval"] });
    const now = mock.method(performance, "now", () => 0);
    try {
      let text = "";
      const view = plainView((line) => (text += line));
      view.show({ kind: "phase", cell: "c", phase: "test", text: "\u001b[32mwaiting for offers" });
      now.mock.mockImplementation(() => 30_000);
      mock.timers.tick(30_000);
      assert.equal(text, "c: test\nc: 30 s so far: waiting for offers\n");
    } finally {
      mock.reset();
    }
  });

  it("escapes terminal control sequences", () => {
    let text = "";
    plainView((line) => (text += line)).show({ kind: "note", text: "\u001b[2Jgone" });
    assert.equal(text, "\\x1b[2Jgone\n");
  });
});

describe("jsonView", () => {
  it("writes each event as one line of JSON", () => {
    const lines = (verbose: boolean): unknown[] => {
      let text = "";
      const view = jsonView(
        (line) => (text += line),
        () => "2026-01-31T12:00:00.000Z",
        verbose,
      );
      view.show({ kind: "started", run: "0a1b2c3d", total: 1, slots: 2 });
      view.show({ kind: "phase", cell: "c", phase: "create", text: "1/3 containers" });
      const output = { lines: ["\u009b2J\u202e"], leftOut: 0 };
      view.show({ kind: "phase", cell: "c", phase: "test", text: "x", output });
      view.show({ kind: "finished", result });
      assert.doesNotMatch(text, /(?!\n)[\p{Cc}\p{Cf}]/u);
      return text
        .trim()
        .split("\n")
        .map((line): unknown => JSON.parse(line));
    };
    assert.deepEqual(lines(false), [
      { at: "2026-01-31T12:00:00.000Z", event: "started", run: "0a1b2c3d", total: 1, slots: 2 },
      { at: "2026-01-31T12:00:00.000Z", event: "phase", cell: "c", phase: "create", text: "1/3 containers" },
      {
        at: "2026-01-31T12:00:00.000Z",
        event: "finished",
        cell: "mesos=1.7.1",
        name: result.name,
        verdict: "passed",
        exitCode: 0,
        seconds: 41.4,
        reason: "",
      },
    ]);
    assert.equal(lines(true).length, 4);
  });
});

describe("the table of cells in watch mode", () => {
  const table = { cells: ["mesos=1.4.3", "mesos=1.7.1", "mesos=1.11.0"], hint: "q: quit" };
  const shown = (rows: number): readonly string[] => {
    const screen = new Screen(80, rows);
    const view = liveView(screen, false, { table });
    view.show({ kind: "started", run: "0a1b2c3d", total: 3, slots: 2 });
    view.show({ kind: "phase", cell: "mesos=1.11.0", phase: "test", text: "waiting for offers" });
    view.show({
      kind: "finished",
      result: {
        ...result,
        verdict: "failed",
        reason: "attempt 2: the test ended with exit code 1: \u001b[31mno offer",
      },
    });
    const lines = [...screen.lines];
    view.close();
    return lines.map((line) => line.replace(/, about .*/, ""));
  };

  it("has a row for every cell, in the same order as the matrix file", () => {
    assert.deepEqual(shown(6), [
      "·  mesos=1.4.3   queued",
      "✗  mesos=1.7.1   failed  41.4 s  no offer",
      "›  mesos=1.11.0  test    00:00  waiting for offers",
      "1/3 cells done, 1 running",
      "q: quit",
    ]);
  });

  it("lets finished cells scroll off the screen if the terminal has too few rows", () => {
    assert.deepEqual(shown(5), [
      "✗ mesos=1.7.1  failed  41 s",
      "mesos=1.11.0  test    00:00  waiting for offers",
      "1/3 cells done, 1 running",
      "q: quit",
    ]);
  });
});

describe("the estimate of the remaining time", () => {
  afterEach(() => mock.reset());

  for (const [what, times, running, waiting, slots, expected] of [
    ["no cell has finished", [], [], 4, 2, undefined],
    ["the waiting cells share the slots", [20, 60], [], 10, 2, "3 min"],
    ["one cell waits, however many slots there are", [20, 66], [], 1, 8, "40 s"],
    ["only running cells remain", [20, 60], [10, 40, 99], 0, 3, "30 s"],
  ] as const)
    it(`is ${expected ?? "left out"} if ${what}`, () => {
      let now = 0;
      mock.method(performance, "now", () => now);
      const screen = new Screen(80, 24);
      const view = liveView(screen);
      view.show({ kind: "started", run: "0a1b2c3d", total: times.length + running.length + waiting, slots });
      for (const seconds of running) {
        now = -seconds * 1000;
        view.show({ kind: "phase", cell: `for ${seconds} s`, phase: "test", text: "" });
      }
      now = 0;
      for (const seconds of times) view.show({ kind: "finished", result: { ...result, seconds } });
      view.show({ kind: "note", text: "a note redraws the screen" });
      const footer = screen.lines.at(-1)!;
      view.close();
      assert.equal(footer.split(" running")[1], expected === undefined ? "" : `, about ${expected} left`);
    });
});

describe("terminal line truncation", () => {
  it("counts wide characters as two columns and combining characters as zero", () => {
    assert.equal(truncateToWidth("漢字テスト", 5), "漢字");
    assert.equal(truncateToWidth("e\u0301e\u0301x", 2), "e\u0301e\u0301");
    assert.equal(truncateToWidth("ok 🚀🚀", 5), "ok 🚀");
    assert.equal(truncateToWidth("👩\u200d💻👩\u200d💻", 3), "👩\u200d💻");
  });
});

describe("statusLine", () => {
  it("stays below all other output until it is erased", () => {
    const screen = new Screen(80, 24);
    const line = statusLine(screen);
    line.write("before\n");
    line.working("starting try");
    line.working("2/3 containers\u001b[2J");
    line.write("interrupted\n");
    assert.deepEqual(screen.lines, ["before", "interrupted", "00:00  2/3 containers\\x1b[2J"]);
    line.rest();
    line.rest();
    assert.deepEqual(screen.lines, ["before", "interrupted"]);
  });

  it("is erased completely even if the terminal has become narrower", () => {
    const screen = new Screen(80, 24);
    const line = statusLine(screen);
    line.write("before\n");
    line.working("x".repeat(60));
    screen.narrow(20);
    line.rest();
    assert.deepEqual(screen.lines, ["before"]);
  });
});

describe("liveView", () => {
  it("shows the progress of preparing images before any cell starts", () => {
    const screen = new Screen(80, 24);
    const view = liveView(screen);
    try {
      view.show({ kind: "images", text: "pulling mesosphere/mesos:1.7.1" });
      assert.deepEqual(screen.lines, ["images 00:00  pulling mesosphere/mesos:1.7.1"]);
      view.show({ kind: "started", run: "0a1b2c3d", total: 1, slots: 2 });
      view.show({ kind: "note", text: "a note" });
      assert.deepEqual(screen.lines, ["a note", "0/1 cells done, 0 running"]);
    } finally {
      view.close();
    }
  });

  it("shows a cell that waits for its turn, and later cells' images, next to the running cells", () => {
    const screen = new Screen(80, 24);
    const view = liveView(screen);
    try {
      view.show({ kind: "started", run: "0a1b2c3d", total: 3, slots: 1 });
      view.show({ kind: "phase", cell: "a", phase: "test", text: "hello" });
      view.show({ kind: "phase", cell: "b", phase: "turn", text: "" });
      view.show({ kind: "images", text: "pulling" });
      const lines = (): string[] => screen.lines.map((line) => line.replace(/ +\d\d:\d\d /, ""));
      const cells = ["a  test hello", "b  wait for its turn"];
      const footer = "0/3 cells done, 1 running, 1 waiting";
      assert.deepEqual(lines(), [...cells, "images pulling", footer]);
      view.show({ kind: "prepared" });
      view.show({ kind: "note", text: "note" });
      assert.deepEqual(lines(), ["note", ...cells, footer]);
    } finally {
      view.close();
    }
  });

  it("keeps running cells at the bottom of the screen while finished cells scroll up", () => {
    const screen = new Screen(80, 24);
    const view = liveView(screen);
    try {
      view.show({ kind: "started", run: "0a1b2c3d", total: 2, slots: 2 });
      view.show({ kind: "phase", cell: "mesos=1.7.1", phase: "test", text: "hello" });
      view.show({ kind: "phase", cell: "mesos=1.8.0", phase: "create", text: "1/4 containers" });
      view.show({ kind: "phase", cell: "mesos=1.7.1", phase: "destroy", text: "" });
      view.show({ kind: "note", text: "removing" });
      assert.equal(screen.lines.at(-1), "0/2 cells done, 1 running, 1 being removed");
      view.show({ kind: "finished", result });
      view.show({ kind: "note", text: "building an image" });
      assert.deepEqual(screen.lines, [
        "removing",
        "✓ mesos=1.7.1  41 s",
        "building an image",
        "mesos=1.8.0  create  00:00  1/4 containers",
        "1/2 cells done, 1 running, about 40 s left",
      ]);
    } finally {
      view.close();
    }
    assert.deepEqual(screen.lines, ["removing", "✓ mesos=1.7.1  41 s", "building an image"]);
  });

  it("shows a verdict once, while the cluster is still being removed", () => {
    const screen = new Screen(80, 24);
    const view = liveView(screen);
    try {
      view.show({ kind: "started", run: "0a1b2c3d", total: 1, slots: 1 });
      view.show({ kind: "judged", result });
      assert.equal(screen.lines[0], "✓ mesos=1.7.1  41 s");
      view.show({ kind: "finished", result });
    } finally {
      view.close();
    }
    assert.deepEqual(screen.lines, ["✓ mesos=1.7.1  41 s"]);
  });

  it("keeps failures in view, and leaves no verdict behind, if a summary follows", () => {
    const screen = new Screen(80, 4);
    const view = liveView(screen, false, { summaryFollows: true });
    try {
      view.show({ kind: "started", run: "0a1b2c3d", total: 3, slots: 2 });
      view.show({ kind: "retry", cell: "a", attempt: 2 });
      assert.equal(screen.lines[0], "a: did not pass, attempt 2");
      view.show({ kind: "finished", result: { ...result, displayName: "a", verdict: "failed" } });
      for (const displayName of ["b", "c"])
        view.show({ kind: "finished", result: { ...result, displayName } });
      assert.deepEqual(screen.lines, ["✓ c  41 s", "✗ a  failed  41 s", "3/3 cells done, 0 running"]);
    } finally {
      view.close();
    }
    assert.deepEqual(screen.lines, []);
  });

  it("fits in the terminal even if lines are long and there are more cells than rows", () => {
    const screen = new Screen(40, 6);
    const view = liveView(screen);
    try {
      view.show({ kind: "started", run: "0a1b2c3d", total: 20, slots: 2 });
      for (let i = 0; i < 20; i++) {
        view.show({ kind: "phase", cell: `cell=${i}`, phase: "test", text: "x".repeat(200) });
      }
      view.show({ kind: "note", text: "now" });
      assert.ok(screen.lines.length <= 6, screen.lines.join("\n"));
      assert.ok(screen.lines.every((line) => line.length < 40));
      assert.ok(screen.lines.includes("… and 17 more"), screen.lines.join("\n"));
    } finally {
      view.close();
    }
  });
});
