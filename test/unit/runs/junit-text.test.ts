import assert from "node:assert/strict";
import { readJunit } from "../../../automation/runs/junit/junit-read";
import { filterOf } from "../../../core/redaction/redact";

const file = (message: string, before = ""): string =>
  `<testsuite>${before}<testcase name="a"><failure message="${message}"/></testcase></testsuite>`;
const messageOf = (bytes: Uint8Array | string): string | undefined =>
  readJunit(Buffer.from(bytes))[0]?.message;

describe("the text of a JUnit file", () => {
  const declared = (encoding: string): string =>
    `<?xml version="1.0" encoding="${encoding}"?>${file("Zürich")}`;
  const encodings = {
    "UTF-8 with a byte order mark": Buffer.from(`\ufeff${declared("UTF-8")}`),
    "UTF-16LE with a byte order mark": Buffer.from(`\ufeff${declared("UTF-16")}`, "utf16le"),
    "UTF-16BE with a byte order mark": Buffer.from(`\ufeff${declared("UTF-16")}`, "utf16le").swap16(),
    "UTF-16LE without one": Buffer.from(declared("UTF-16"), "utf16le"),
    "UTF-16BE without one": Buffer.from(declared("UTF-16"), "utf16le").swap16(),
    "UTF-16 that declares UTF-8": Buffer.from(`\ufeff${declared("UTF-8")}`, "utf16le"),
    "UTF-8 that declares UTF-16": Buffer.from(declared("utf-16")),
    "UTF-8 after an empty line": Buffer.from(`\n${declared("UTF-8")}`),
  };
  for (const [name, bytes] of Object.entries(encodings)) {
    it(`may be ${name}`, () => assert.equal(messageOf(bytes), "Zürich"));
  }

  it("may contain any control character, raw or as a reference", () => {
    for (let code = 0; code < 0x20; code++) {
      for (const form of [String.fromCharCode(code), `&#${code};`, `&#x${code.toString(16)};`])
        assert.match(messageOf(file(`a${form}: b`)) ?? "", /^[ -~\t\n]* b$/, JSON.stringify(form));
    }
  });

  it("may contain other characters that XML forbids", () => {
    assert.equal(messageOf(file("a\uffff&#xFFFE;&#xD83D;b")), "a\ufffd\ufffd\ufffdb");
  });

  it("may have a forbidden reference at any offset", () => {
    const padding = (length: number): string => `<system-out>${"x".repeat(length)}</system-out>`;
    for (let length = 65_440; length < 65_500; length++)
      assert.equal(messageOf(file("&#x1B;[31mred&#x1B;[0m", padding(length))), "red");
  });

  it("keeps ordinary text that resembles a colour code", () => {
    const message = "rate(offers[5m]) is #x1B, or is it?[1]";
    assert.equal(messageOf(file(message)), message);
  });

  it("is redacted even if a colour code splits the secret", () => {
    assert.equal(filterOf(["hunter22"]).quote(messageOf(file("hun#x1B[1mter22#x1B[0m"))!), "[secret]");
  });
});
