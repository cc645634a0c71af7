import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import fc from "fast-check";
import { htmlReport } from "../../../automation/report/formats/html";
import { stylesheet } from "../../../automation/report/formats/page/stylesheet";
import { cellResult, placedCell, runReport, sampleReport } from "./fixtures";
import { hostileReports } from "./hostile";

describe("HTML report", () => {
  it("shows a labelled grid with a symbol and a word for each verdict", () => {
    const page = htmlReport(sampleReport());
    assert.match(page, /<th scope="col">1\.6\.549<\/th>/);
    assert.match(page, /<th scope="row">1\.7\.1<\/th>/);
    const link =
      '<td class="v-failed"><a href="#cell-cell-9"><span class="word"><span aria-hidden="true">✗</span> failed';
    assert.ok(page.includes(link));
    assert.match(page, /<span aria-hidden="true">⊘<\/span> refused/);
    assert.match(page, /<span aria-hidden="true">≈<\/span> flaky/);
    assert.match(page, /20 of 24 cells passed/);
    assert.match(page, /24 of 24 cells ran the simulator, not a real Mesos/);
  });

  it("links to the most useful files if the cause of a failure is unknown", () => {
    const cause = { id: "unknown", text: "not known" };
    const page = htmlReport(
      runReport([cellResult({ verdict: "failed", name: "c", cause, evidence: ["c/story.txt"] })]),
    );
    assert.match(
      page,
      /More details<\/h4><ul class="files"><li><a href="c\/story\.txt">story\.txt<\/a>: [^<]*<\/li><\/ul>/,
    );
    assert.doesNotMatch(page, /Likely cause/);
  });

  it("draws each cell's phases to scale and also describes them in text", () => {
    const page = htmlReport(sampleReport());
    assert.equal(page.match(/<svg class="bar"/g)?.length, 2 + 24, "the scale, the images, one for each cell");
    assert.match(page, /<text x="20\.00%" y="12">20 s<\/text><text x="40\.00%" y="12">40 s<\/text>/);
    // Cell 9 starts 27 s into a 100 s run. Its phases take 4 s (create), 7 s (ready), 10 s (test) and 2 s (destroy).
    assert.match(
      page,
      /<rect class="p-create" x="27\.00%" width="4\.00%"[^\n]*<rect class="p-ready" x="31\.00%" width="7\.00%"/,
    );
    assert.ok(page.includes("from 27.0 s, create 4.0 s, ready 7.0 s, test 10.0 s, destroy 2.0 s"));
    assert.ok(page.includes("not started"));
  });

  it("labels the time axis sensibly for a run of any length", () => {
    for (const [seconds, last] of Object.entries({ 0: "0 s", 45: "40 s", 200: "3 min", 20_000: "4 h" })) {
      const ended = new Date(Date.UTC(2026, 0, 31, 12) + Number(seconds) * 1000).toISOString();
      const page = htmlReport(runReport([cellResult()], { ended }));
      assert.equal([...page.matchAll(/<text [^>]*>([^<]*)</g)].at(-1)?.[1], last);
    }
    const longest = htmlReport(runReport([cellResult()], { ended: "9999-01-01T00:00:00.000Z" }));
    assert.ok((longest.match(/<text /g)?.length ?? 0) <= 6);
  });

  it("shows failed cells and their output before the cells that passed", () => {
    const page = htmlReport(sampleReport());
    const order = ["matrix", "why", "timeline", "passed"].map((id) => page.indexOf(`<h2 id="${id}"`));
    assert.deepEqual(
      order,
      [...order].sort((a, b) => a - b),
    );
    assert.match(
      page,
      /id="cell-cell-9".*exit code 3: no offers within 30 s.*registered at 10\.1\.0\.2:5050.*id="cell-cell-14"/s,
    );
  });

  it("includes each cell's failure reason, test output, logs, events and files", () => {
    const page = htmlReport(sampleReport());
    const details = page.slice(page.indexOf('id="cell-cell-9"'), page.indexOf('id="cell-cell-10"'));
    for (const part of [
      "the test ended with exit code 3: no offers within 30 s",
      "registered at 10.1.0.2:5050",
      "slave.cpp:1] Registered",
      "1 of 2 agents registered",
      '<a href="cell-9/test.log">test.log</a>',
      "(simulator, not a real Mesos)",
    ])
      assert.ok(details.includes(part), part);
    // eslint-disable-next-line no-control-regex -- the character that must not be there
    assert.doesNotMatch(page, /\u001b/);
  });

  it("has a strict Content-Security-Policy that blocks scripts and network access", () => {
    const page = htmlReport(sampleReport());
    const policy =
      /Content-Security-Policy" content="([^"]*)"/.exec(page)?.[1]?.replaceAll("&#39;", "'") ?? "";
    const style = /<style>(.*)<\/style>/s.exec(page)?.[1] ?? "";
    const hash = createHash("sha256").update(style).digest("base64");
    assert.equal(
      policy,
      `default-src 'none'; style-src 'sha256-${hash}'; base-uri 'none'; form-action 'none'`,
    );
    assert.doesNotMatch(style, /url\(|@import|</);
    for (const { name, attributes } of tagsOf(page)) {
      assert.ok(!["script", "img", "link", "iframe", "object", "base", "form"].includes(name), name);
      for (const attribute of attributes) assert.doesNotMatch(attribute, /^(?:on|src|style$)/);
    }
  });

  it("is accessible to keyboards and screen readers", () => {
    const page = htmlReport(sampleReport());
    assert.match(page, /^<!doctype html>\n<html lang="en">/);
    assert.match(page, /<title>nightly: 20 of 24 cells passed<\/title>/);
    for (const tag of ["<header>", '<main id="main">', "<footer>", 'href="#main"'])
      assert.ok(page.includes(tag), tag);
    assert.equal(page.match(/<h1>/g)?.length, 1);
    assert.match(page, /:focus-visible \{ outline/);
    const ids = [...page.matchAll(/ id="([^"]*)"/g)].map(([, id]) => id);
    assert.equal(new Set(ids).size, ids.length);
    for (const [, target] of page.matchAll(/(?:href="#|aria-labelledby=")([^"]*)"/g))
      assert.ok(ids.includes(target), target);
    const outputs = tagsOf(page).filter(({ text }) => text.startsWith("<pre"));
    assert.ok(outputs.length > 0);
    // A scrollable region must be focusable and labelled.
    for (const { text } of outputs) assert.match(text, / tabindex="0" role="group" aria-label="[^"]+"/);
  });

  it("has a contrast of 4.5:1 for text and 3:1 for bars, in light and dark mode", () => {
    const [light = "", dark = ""] = stylesheet.text.split("prefers-color-scheme: dark");
    for (const part of [light, dark]) {
      const colours = Object.fromEntries(
        [...part.matchAll(/--([a-z-]+): (#[0-9a-f]{6})/g)].map(([, name = "", colour = ""]) => [
          name,
          colour,
        ]),
      ) as Record<string, string>;
      const assertContrast = (
        ratio: number,
        backgrounds: readonly string[],
        names: readonly string[],
      ): void => {
        for (const background of backgrounds) {
          for (const name of names) {
            const found = contrast(colours[name] ?? "", colours[background] ?? "");
            assert.ok(found >= ratio, `${name} on ${background}: ${found.toFixed(2)}`);
          }
        }
      };
      assertContrast(4.5, ["ground", "soft"], ["text", "quiet", "link", "good", "bad", "warn"]);
      for (const name of ["good", "bad", "warn"]) assertContrast(4.5, [`${name}-soft`], [name, "quiet"]);
      assertContrast(3, ["ground", "soft"], ["create", "ready", "test", "destroy"]);
    }
  });

  it("escapes user text so that it cannot inject an element or attribute", async () => {
    await fc.assert(
      fc.property(hostileReports, ({ hostile, plain }) => {
        const tags = (page: string): string[] =>
          tagsOf(page).map(({ name, attributes }) => [name, ...attributes].join(" "));
        assert.deepEqual(tags(htmlReport(hostile)), tags(htmlReport(plain)));
        assert.doesNotMatch(htmlReport(hostile), /(?![\n\t])[\p{Cc}\p{Cf}]/u);
        for (const [, address = ""] of htmlReport(hostile).matchAll(/ href="([^"]*)"/g))
          assert.match(address, /^(?:#[\w-]+|report\.json|cell-\d+\/[^/:]*)$/);
      }),
    );
  });

  it("lays out matrices with one axis, three axes or no cells", () => {
    const places = ["1.7.1", "1.8.1"].flatMap((mesos) =>
      ["3.8", "3.9"].flatMap((zookeeper) =>
        ["default", "fast"].map((timings) => ({ mesos, zookeeper, timings })),
      ),
    );
    const three = htmlReport(runReport(places.map((place, i) => placedCell(place, i, "passed"))));
    assert.match(three, /<h3>timings=default<\/h3>.*<h3>timings=fast<\/h3>/s);
    const [, fast = ""] = three.slice(0, three.indexOf('id="timeline"')).split("<h3>timings=fast</h3>");
    assert.deepEqual(
      [...fast.matchAll(/href="#cell-cell-(\d)"/g)].map(([, index]) => index),
      ["1", "3", "5", "7"],
    );
    assert.match(
      htmlReport(runReport([cellResult()])),
      /<li class="v-passed"><a [^>]*><strong>mesos=1\.7\.1<\/strong>/,
    );
    assert.match(htmlReport(runReport([])), /0 of 0 cells passed/);
  });

  it("is byte-identical each time it is generated from the same results", () => {
    assert.equal(htmlReport(sampleReport()), htmlReport(sampleReport()));
  });
});

/** Returns the contrast ratio of two colours, as defined by WCAG 2.2. */
function contrast(one: string, other: string): number {
  const [lighter = 0, darker = 0] = [one, other].map(luminance).sort((a, b) => b - a);
  return (lighter + 0.05) / (darker + 0.05);
}

function luminance(colour: string): number {
  assert.match(colour, /^#[0-9a-f]{6}$/);
  const [red = 0, green = 0, blue = 0] = [1, 3, 5]
    .map((at) => parseInt(colour.slice(at, at + 2), 16) / 255)
    .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

interface Tag {
  readonly text: string;
  readonly name: string;
  /** The names of the tag's attributes, without their values. */
  readonly attributes: readonly string[];
}

/** Lists every tag in a page. Throws if a `<` does not start a tag whose attribute values are double-quoted. */
function tagsOf(page: string): Tag[] {
  return [
    ...page.matchAll(/<(?:\/?([a-z][a-z0-9]*)((?: [a-z-]+(?:="[^"<]*")?)*)\/?>|!doctype html>)?/gi),
  ].map(([text, name = "", attributes = ""]) => {
    assert.notEqual(text, "<", "a < that begins no tag");
    return {
      text,
      name,
      attributes: [...attributes.matchAll(/ ([a-z-]+)(?:="[^"]*")?/gi)].map(([, found = ""]) => found),
    };
  });
}
