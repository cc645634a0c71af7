import assert from "node:assert/strict";
import { Redactor, redact } from "../../../core/redaction/redact";

describe("secret redaction", () => {
  it("hides a secret that contains another secret", () => {
    assert.equal(
      redact("a hunter2000 and a hunter2", ["hunter2", "hunter2000"]),
      "a [secret] and a [secret]",
    );
  });

  it("hides a multi-line secret that a log quotes line by line", () => {
    const acls = '{\n  "run_tasks": [\n    {"principals": {"values": ["planted"]}}\n  ]\n}\n';
    const log = acls
      .split("\n")
      .map((line) => `  | ${line}\n`)
      .join("");
    assert.equal(redact(log, [acls]).includes("planted"), false);
  });

  it("hides the part of a secret that Mesos quotes in a JSON syntax error", () => {
    const logLine = "Failed to load value: syntax error at line 1 near: planted-7f}";
    assert.equal(
      redact(logLine, ['{"run_tasks": planted-7f}']),
      "Failed to load value: syntax error at line 1 near: [secret]",
    );
  });

  it("hides secrets from a credentials list in text or JSON format", () => {
    const credentials = [{ principal: "agent", secret: "pw-71" }];
    for (const list of ["agent pw-71\nother pw-72\n", JSON.stringify({ credentials })]) {
      assert.equal(redact("agent says pw-71", [list]), "agent says [secret]");
    }
  });

  it("hides a secret no matter where it is split between stream chunks", () => {
    const secret = "pässwörd à";
    const text = Buffer.from(`before ${secret} after`);
    for (let cut = 0; cut <= text.length; cut++) {
      const redactor = new Redactor([secret]);
      const parts = [redactor.add(text.subarray(0, cut)), redactor.add(text.subarray(cut)), redactor.flush()];
      assert.equal(Buffer.concat(parts).toString("utf8"), "before [secret] after");
    }
  });

  it("buffers only text that could be the start of a secret", () => {
    const redactor = new Redactor(["open sesame", "swordfish"]);
    const passed = (text: string): string => redactor.add(Buffer.from(text)).toString();
    assert.equal(passed("Stopping the driver\n"), "Stopping the driver\n");
    assert.equal(passed("a sword"), "a ");
    assert.equal(passed("sman, open ses"), "swordsman, ");
    assert.equal(passed("ame\n"), "[secret]\n");
  });
});
