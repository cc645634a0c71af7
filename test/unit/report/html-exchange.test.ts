import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import fc from "fast-check";
import { type Exchange, exchangeFile, type Message } from "../../../automation/observation/exchange/message";
import { writeReports } from "../../../automation/runs/results/run-folder";
import { htmlReport } from "../../../automation/report/formats/html";
import { sequence } from "../../../automation/report/formats/page/sequence";
import { sequenceSteps } from "../../../automation/report/formats/page/steps";
import { comparedRun, exchangeOf, taskNames } from "./exchanges";
import { cellResult, runReport } from "./fixtures";
import { hostileText } from "./hostile";
import { Scratch } from "../../helpers/harness";

/** Returns the page as it is once every fold was opened. */
function unpacked(page: string): string {
  return page.replace(
    / data-packed="([^"]*)"(><summary>.*?<\/summary>\n<div>)<p class="gap">.*?<\/p>/g,
    (_, data: string, between: string) => between + gunzipSync(Buffer.from(data, "base64")).toString(),
  );
}

function pageOf(record: Exchange): string {
  return htmlReport(runReport([cellResult()]), () => record);
}

function idsIn(page: string): number[] {
  return [...page.matchAll(/<p>message (\d+) /g)].map(([, id]) => Number(id));
}

const failedCard = (page: string): string => page.slice(0, page.indexOf('id="timeline"'));

describe("the exchange in the HTML report", () => {
  it("shows two cells side by side, and links to the marked lead", () => {
    const { report, records } = comparedRun(["web", "db"], "db");
    const page = htmlReport(report, records);
    const [, target = ""] = /instead of TASK_FINISHED <a href="#([^"]*)">/.exec(page) ?? [];
    const [, summary = "", contents = ""] =
      new RegExp(`<summary id="${target}">(.*?)</summary>(.*?)</details>`, "s").exec(page) ?? [];
    assert.match(summary, /Lead.*1\.11\.0 received.*TASK_FAILED.*1\.4\.3 received.*TASK_FINISHED/);
    assert.match(page, /framework&#39;s reaction<\/span>.*<b>TEARDOWN/);
    const highlighted = [...contents.matchAll(/<mark> *&quot;(\w+)/g)].map(([, field]) => field);
    assert.deepEqual(highlighted, ["message", "state", "state"], "ids, pids and uuids are not highlighted");
  });

  it("puts the update that the passing cell got instead beside the lead", () => {
    const event = (id: number, type: string): Message => ({
      ...{ id, type, kind: "event", at: "", master: "master-1", connection: 1, protocol: "json" },
    });
    const offers = { failed: event(1, "OFFERS"), passed: event(1, "OFFERS") };
    const rows = [offers, { passed: event(7, "UPDATE") }, { failed: event(2, "UPDATE") }];
    const count = (counterpart: number): number =>
      sequenceSteps(rows, {}, [{ text: "", message: 2, counterpart }]).length;
    assert.equal(count(7), 2);
    assert.equal(count(8), 3, "an unrelated update keeps its own line");
  });

  it("has every message of both records exactly once, however many there are", () => {
    for (const tasks of [1, 5, 120]) {
      const { report, records, failed } = comparedRun(taskNames(tasks), `task-${Math.ceil(tasks / 2)}`);
      const found = idsIn(unpacked(failedCard(htmlReport(report, records)))).sort((a, b) => a - b);
      assert.deepEqual(
        found,
        failed.messages.flatMap(({ id }) => [id, id]),
      );
    }
  });

  it("shows a cell's own record if its partner has none, and only the finding if it has none itself", () => {
    const { report, failed } = comparedRun(["web"], "web");
    const alone = htmlReport(report, (cell) => (cell === "new" ? failed : undefined));
    assert.match(alone, /class="exchange alone".*Lead/s);
    assert.equal(idsIn(alone).length, failed.messages.length);
    assert.match(htmlReport(report), /instead of TASK_FINISHED<\/p>/);
  });

  it("comes from the records in the run's folder", () => {
    const { report, failed } = comparedRun(["web"], "web");
    using scratch = new Scratch();
    const lines = [{ kind: "header", format: 1 }, ...failed.messages, { kind: "end" }];
    mkdirSync(scratch.at("new"));
    writeFileSync(scratch.at("new", exchangeFile), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    writeReports(report, scratch.path);
    assert.equal(idsIn(readFileSync(scratch.at("report.html"), "utf8")).length, failed.messages.length);
  });

  it("gives a refused call's response a line of its own", () => {
    const { messages } = exchangeOf("a", ["web"]);
    const refused = { status: 400, body: "Malformed ACCEPT" };
    const changed = messages.map((one) => (one.id === 6 ? { ...one, ...refused } : one));
    const page = pageOf({ messages: changed, gaps: [] });
    assert.match(page, /<b>400<\/b> Malformed ACCEPT/);
    assert.doesNotMatch(page, /<b>202/);
  });

  it("states a gap above the sequence, and at its place in it", () => {
    const gaps = [{ kind: "gap", reason: "dropped", text: "90 messages were dropped", after: 4 }] as const;
    const page = pageOf({ ...exchangeOf("a", ["web"]), gaps });
    assert.match(
      page,
      /is incomplete: 90 messages.*message 4 .*Gap in the record of mesos=1\.7\.1: 90 .*message 5 /s,
    );
    const nothing = pageOf({ messages: [], gaps: [{ ...gaps[0], text: "no capture", after: 0 }] });
    assert.match(nothing, /is incomplete: no capture/);
  });

  it("has a script only if it must unpack messages, and allows no other", () => {
    assert.doesNotMatch(pageOf(exchangeOf("a", taskNames(20))), /<script|script-src/);
    const page = pageOf(exchangeOf("a", taskNames(100)));
    const hash = createHash("sha256")
      .update(/<script>(.*)<\/script>/s.exec(page)?.[1] ?? "")
      .digest("base64");
    assert.ok(page.includes(`; script-src &#39;sha256-${hash}&#39;; base-uri`));
    assert.match(page, /content="default-src &#39;none&#39;;/);
  });

  it("shows the lead among 10,000 messages without a script, in a small file", () => {
    const { report, records, failed } = comparedRun(taskNames(1111), "task-700");
    assert.ok(failed.messages.length > 10_000);
    const page = htmlReport(report, records);
    assert.match(page, /Lead<\/span>.*TASK_FAILED<\/b> task-700/);
    assert.ok(page.length < 2_500_000, `${page.length} bytes`);
    assert.doesNotMatch(page, /<p class="gap omitted">/);
  });

  it("packs what surrounds the lead if the messages are large", () => {
    const { report, failed } = comparedRun(["web", "db"], "db");
    const body = "x".repeat(1_000_000);
    const messages = failed.messages.map((one) => (one.type === "OFFERS" ? { ...one, body } : one));
    const page = htmlReport(report, () => ({ messages, gaps: [] }));
    assert.ok(page.length < 2_500_000, `${page.length} bytes`);
    assert.match(page, /Lead<\/span>.*TASK_FAILED<\/b> db/);
    assert.equal(idsIn(unpacked(failedCard(page))).length, 2 * messages.length);
  });

  it("keeps the beginning and the end of what does not fit, and says what is left out", () => {
    const record = exchangeOf("a", taskNames(200));
    const steps = sequenceSteps(
      record.messages.map((failed) => ({ failed })),
      {},
      [],
    );
    const caption = (): never => assert.fail("nothing is marked");
    const columns = [{ side: "failed", name: "a", record }] as const;
    const page = unpacked(sequence({ columns, steps, caption }, { plain: 100_000, total: 900_000 }).text);
    assert.match(page, /message 1 .*Lines \d+ to [\d,]+ do not fit in this page.*message 1805 /s);
    assert.ok(idsIn(page).length < record.messages.length);
  });

  it("keeps text from the wire as text, in every field and also when it is packed", async () => {
    const recordOf = (text: string): Exchange => {
      const { messages } = exchangeOf("a", [`t${text}`], `t${text}`);
      const fields = {
        at: text,
        master: `m${text}`,
        type: text,
        wire: text,
        url: text,
        headers: { [text]: text },
      };
      const odd: Message[] = [
        { ...fields, id: 20, kind: "request", connection: 2, protocol: "http", body: { [text]: [text] } },
        { ...fields, id: 21, kind: "response", connection: 2, protocol: "http", status: 500, body: text },
        // The test can write to the record's folder, so a field may have any type.
        { ...fields, id: 22, kind: "response", connection: 2, protocol: "http", status: [{ text }] as never },
      ];
      const filler = exchangeOf("b", taskNames(35)).messages.map((one) => ({ ...one, id: one.id + 100 }));
      return {
        messages: [...messages, ...odd, ...filler],
        gaps: [{ kind: "gap", reason: "undecodable", text, after: 3 }],
      };
    };
    const tags = (page: string): string => (page.match(/<[^>]*>/g) ?? []).join("").replace(/="[^"]*"/g, "");
    const plain = tags(unpacked(pageOf(recordOf("plain"))));
    await fc.assert(
      fc.property(hostileText, (text) => {
        const page = unpacked(pageOf(recordOf(`</script><b id="x">${text}`)));
        assert.ok(tags(page) === plain);
        assert.doesNotMatch(page, /(?![\n\t])[\p{Cc}\p{Cf}]/u);
      }),
      { numRuns: 20 },
    );
  });
});
