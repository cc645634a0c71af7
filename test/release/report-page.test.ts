import assert from "node:assert/strict";
import { htmlReport } from "../../automation/report/formats/html";
import { type Browser, startBrowser } from "../helpers/docs/chromium";
import { Scratch } from "../helpers/harness";
import { comparedRun, taskNames } from "../unit/report/exchanges";
import { until } from "../helpers/until";

describe("report.html with 10,000 messages a cell, in Chromium", function () {
  this.timeout(300_000);
  const hostile = '</script><img src=x onerror="document.title=1">';
  const scratch = new Scratch();
  const started = new AsyncDisposableStack();
  let browser: Browser;
  let file = "";

  const holds = (expression: string): Promise<unknown> =>
    until(
      expression,
      async () => ((await browser.evaluate<boolean>(`Boolean(${expression})`)) ? true : undefined),
      60,
    );
  const focus = (selector: string): Promise<void> =>
    browser.evaluate(`document.querySelector('${selector}').focus()`);
  const press = async (key: "Enter" | "Tab"): Promise<void> => {
    const event =
      key === "Enter" ? { key, windowsVirtualKeyCode: 13, text: "\r" } : { key, windowsVirtualKeyCode: 9 };
    for (const type of ["keyDown", "keyUp"]) await browser.send("Input.dispatchKeyEvent", { type, ...event });
  };

  before(async () => {
    const { report, records } = comparedRun([hostile, ...taskNames(1110)], "task-700");
    file = scratch.file("report.html", htmlReport(report, records));
    browser = started.use(await startBrowser());
  });

  after(async () => {
    scratch[Symbol.dispose]();
    await started.disposeAsync();
  });

  for (const width of [1280, 800, 360]) {
    it(`links to the lead and opens it by keyboard, at ${width} pixels`, async () => {
      await browser.open(file, width);
      await focus(".difference a");
      await press("Enter");
      await holds(`document.activeElement.matches(".first > summary")`);
      await press("Enter");
      await holds(`document.querySelector(".first[open] mark + mark")?.innerText.includes("TASK_FAILED")`);
      assert.equal(await browser.evaluate("document.documentElement.scrollWidth"), width);
    });
  }

  it("shows the lead in full at a phone's width", async () => {
    await browser.open(file, 360);
    const isCut = await browser.evaluate<boolean[]>(
      `[...document.querySelectorAll(".first .label")].map((one) => one.scrollWidth > one.clientWidth || one.scrollHeight > one.clientHeight)`,
    );
    assert.deepEqual(new Set(isCut), new Set([false]));
  });

  it("unpacks a fold when it is opened, and shows a task's name as text", async () => {
    await browser.open(file, 1280);
    await focus(".fold > summary");
    for (const key of ["Enter", "Tab", "Enter"] as const) await press(key);
    await holds(`document.querySelector(".steps").innerText.includes(${JSON.stringify(hostile)})`);
    assert.equal(await browser.evaluate("document.images.length"), 0);
  });

  it("finds a task in folds that were never opened", async () => {
    await browser.open(file, 1280);
    await focus(".search input");
    await browser.send("Input.insertText", { text: "TASK-1000." });
    await holds(`document.querySelector("output").value === "5 lines"`);
    const titles = await browser.evaluate<string[]>(
      `[...document.querySelectorAll(".results .half:first-child b")].map((title) => title.innerText)`,
    );
    assert.deepEqual(titles, ["ACCEPT", "TASK_RUNNING", "ACKNOWLEDGE", "TASK_FINISHED", "ACKNOWLEDGE"]);
  });
});
