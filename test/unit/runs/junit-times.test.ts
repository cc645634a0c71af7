import assert from "node:assert/strict";
import { readJunit } from "../../../automation/runs/junit/junit-read";

describe("the estimated start of a test case", () => {
  const written = Date.parse("2026-01-31T12:00:50Z");
  const secondsOf = (xml: string): (string | undefined)[] =>
    readJunit(Buffer.from(xml), true, written).map(({ started }) => started?.slice(17, 21));
  const suite = (attributes: string, ...times: number[]): string =>
    `<testsuite ${attributes}>${times.map((time, i) => `<testcase name="${i}" time="${time}"/>`).join("")}</testsuite>`;

  it("is counted back from the time of the file", () => {
    assert.deepEqual(secondsOf(suite("", 2, 0.5)), ["47.5", "49.5"]);
  });

  it("follows the suites' timestamps, in whatever order the file lists them", () => {
    const later = suite('timestamp="2026-01-31T13:00:30.000+01:00" time="4"', 3);
    const earlier = suite('timestamp="2026-01-31T12:00:10Z" time="2"', 1, 1);
    assert.deepEqual(secondsOf(`<testsuites>${later}${earlier}</testsuites>`), ["31.0", "11.0", "12.0"]);
  });

  it("ignores a timestamp that cannot be true", () => {
    assert.deepEqual(secondsOf(suite('timestamp="1970-01-01T00:00:00" time="2"', 2)), ["48.0"]);
  });

  it("is absent if the cases ran in parallel, or have no durations", () => {
    assert.deepEqual(secondsOf(suite('time="3"', 2, 2)), [undefined, undefined]);
    assert.deepEqual(secondsOf(suite("", 0, 0)), [undefined, undefined]);
  });
});
