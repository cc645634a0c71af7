import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import * as path from "node:path";
import { collectTests } from "../../../automation/runs/junit/junit-collect";
import { trackProjectJunit } from "../../../automation/runs/junit/junit-project";
import { redactFolder } from "../../../automation/runs/results/redact-results";
import { filterOf } from "../../../core/redaction/redact";
import type { UnreadFile } from "../../../automation/report/run-report";
import { Scratch } from "../../helpers/harness";

const mebibyte = 1024 * 1024;
const suite = (inside: string): string => `<testsuite name="s">${inside}</testsuite>`;
const passing = suite(`<testcase name="a"/>`);
const sentences = (unread: readonly UnreadFile[]): string[] =>
  unread.map(({ file, reason }) => `${file} ${reason}`);

let scratch: Scratch;
const at = (name: string): string => path.join(scratch.path, name);
const unreadOf = (glob = "**/*.xml"): string[] => sentences(collectTests(scratch.path, glob).unread);

function useScratch(): void {
  beforeEach(() => void (scratch = new Scratch()));
  afterEach(() => scratch[Symbol.dispose]());
}

/** Runs `work` while the paths cannot be read. Root can read anything, so it becomes the user nobody. */
function whileLocked<Result>(names: readonly string[], work: () => Result): Result {
  const root = process.geteuid?.() === 0;
  fs.chmodSync(scratch.path, 0o777);
  for (const name of names) fs.chmodSync(at(name), 0);
  if (root) process.seteuid?.("nobody");
  try {
    return work();
  } finally {
    if (root) process.seteuid?.(0);
    for (const name of names) fs.chmodSync(at(name), 0o700);
  }
}

describe("the JUnit files of a cell", () => {
  useScratch();

  it("are unread, without a warning or results, if they are empty, truncated, in UTF-32 or pipes", () => {
    scratch.file("a.xml", "\n");
    scratch.file("b.xml", passing.slice(0, -12));
    fs.writeFileSync(at("c.xml"), Buffer.from("fffe00003c000000", "hex"));
    execFileSync("mkfifo", [at("d.xml")]);
    const { tests, unread, warnings } = collectTests(scratch.path, "*.xml");
    assert.deepEqual([tests, warnings], [undefined, []]);
    assert.deepEqual(sentences(unread), [
      "a.xml is empty",
      "b.xml is not well-formed XML (line 1: Unclosed root tag)",
      "c.xml is in an encoding that is not supported, such as UTF-32",
      "d.xml is not a regular file",
    ]);
  });

  it("are refused if larger than 32 MiB", () => {
    scratch.file("a.xml", passing.padEnd(32 * mebibyte));
    fs.truncateSync(scratch.file("b.xml", passing), 32 * mebibyte + 1);
    assert.deepEqual(unreadOf(), ["b.xml is larger than 32 MiB"]);
  });

  it("are refused at the 101st level of nesting, before the rest is parsed", () => {
    scratch.file("a.xml", "<testsuite>".repeat(100) + "</testsuite>".repeat(100));
    scratch.file("b.xml", `${"<testsuite>".repeat(101)}<<<`);
    assert.deepEqual(unreadOf(), ["b.xml is nested more than 100 elements deep"]);
  });

  it("are refused if they have more than 500,000 elements", () => {
    scratch.file("a.xml", suite("<a/>".repeat(500_000)));
    assert.deepEqual(unreadOf(), ["a.xml has more than 500000 elements"]);
  });

  it("are left out beyond 256 MiB in total", () => {
    for (let i = 1; i <= 8; i++) fs.truncateSync(scratch.file(`${i}.xml`, "<html>"), 32 * mebibyte);
    scratch.file("9.xml", passing);
    assert.deepEqual(
      unreadOf().filter((one) => one.includes("limit")),
      ["9.xml is past the limit of 256 MiB for all files together"],
    );
  });

  it("are left out beyond 20,000 files", () => {
    const first = scratch.file("a.xml", "<testsuite/>");
    for (let i = 1; i < 20_000; i++) fs.linkSync(first, at(`a${i}.xml`));
    scratch.file("z.xml", passing);
    assert.deepEqual(unreadOf(), ["z.xml is past the limit of 20000 files"]);
  });

  it("are named up to 20 unread ones, and the rest are counted", () => {
    for (let i = 10; i < 35; i++) scratch.file(`${i}.xml`, "");
    assert.deepEqual(unreadOf().slice(18), [
      "28.xml is empty",
      "29.xml is empty; 5 more files were not read either",
    ]);
  });

  it("are unread if they, or a folder that the glob searches, cannot be read", () => {
    for (const folder of ["junit/locked", "other"]) fs.mkdirSync(at(folder), { recursive: true });
    scratch.file("junit/a.xml", passing);
    for (const glob of ["junit/**/*.xml", "./junit/**"]) {
      assert.deepEqual(
        whileLocked(["junit/a.xml", "junit/locked", "other"], () => unreadOf(glob)),
        [
          "junit/locked is a folder that cannot be read, and may contain JUnit files",
          "junit/a.xml cannot be read (EACCES: permission denied)",
        ],
        glob,
      );
    }
  });

  it("do not include the folders that the glob matches", () => {
    fs.mkdirSync(at("junit/deep"), { recursive: true });
    scratch.file("junit/deep/a.xml", passing);
    assert.deepEqual(unreadOf("junit/**"), []);
  });

  it("keep failed and flaky cases before skipped ones if there are too many to report", () => {
    scratch.file("a.xml", suite(`<testcase name="skipped"><skipped/></testcase>`.repeat(1500)));
    scratch.file("b.xml", suite(`<testcase name="flaky"><flakyError/></testcase>`));
    scratch.file("c.xml", suite(`<testcase name="failed"><failure/></testcase>`));
    const { tests } = collectTests(scratch.path, "*.xml");
    assert.deepEqual(
      { ...tests, cases: tests?.cases.slice(0, 3).map(({ name }) => name) },
      {
        files: 3,
        total: 1502,
        failures: 1,
        errors: 0,
        skipped: 1500,
        flaky: 1,
        cases: ["failed", "flaky", "skipped"],
      },
    );
  });

  it("show a rerun by a repeated name only if the test succeeded", () => {
    scratch.file("a.xml", suite(`<testcase name="a"><failure/></testcase><testcase name="a"/>`));
    const counts = (succeeded: boolean): unknown[] => {
      const { tests } = collectTests(scratch.path, "*.xml", succeeded);
      return [tests?.total, tests?.failures, tests?.flaky];
    };
    assert.deepEqual(counts(true), [1, 0, 1]);
    assert.deepEqual(counts(false), [2, 1, undefined]);
  });
});

describe("the JUnit files that a test wrote into the project", () => {
  useScratch();
  const out = (): string => at("results/cell");
  const track = (): (() => UnreadFile[]) =>
    trackProjectJunit({ junit: "**/*.xml", parallel: false }, { project: scratch.path, out: out() });
  const copied = (content: Buffer | string, secret: string): unknown[] => {
    const copy = track();
    fs.writeFileSync(at("a.xml"), content);
    assert.deepEqual([...copy(), ...redactFolder(out(), filterOf([secret]), "*.xml")], []);
    assert.doesNotMatch(fs.readFileSync(path.join(out(), "a.xml"), "utf8").replaceAll("\0", ""), /hunter/);
    const { tests, unread } = collectTests(out(), "*.xml");
    return [
      ...(tests?.cases.map(({ name, message }) => `${name}: ${message}`) ?? []),
      ...unread.map(({ file }) => file),
    ];
  };
  const failing = (message: string): string =>
    suite(`<testcase name="Zürich"><failure message="${message}"/></testcase>`);

  it("are unread if they are too large or links, unless they are older than the test", () => {
    fs.symlinkSync("elsewhere", at("old.xml"));
    const copy = track();
    fs.truncateSync(scratch.file("a.xml", passing), 32 * mebibyte + 1);
    fs.symlinkSync("a.xml", at("b.xml"));
    assert.deepEqual(sentences(copy()), [
      "a.xml is larger than 32 MiB",
      "b.xml is a symbolic link, which is not followed",
    ]);
  });

  it("may be in a folder that cannot be read, unless it is older than the test", () => {
    fs.mkdirSync(at("old"));
    const copy = whileLocked(["old"], track);
    fs.mkdirSync(at("new"));
    assert.deepEqual(
      whileLocked(["old", "new"], copy).map(({ file }) => file),
      ["new"],
    );
  });

  it("are redacted in UTF-16", () => {
    assert.deepEqual(copied(Buffer.from(`\ufeff${failing("hunter22")}`, "utf16le"), "hunter22"), [
      "Zürich: [secret]",
    ]);
  });

  it("are redacted if the secret is written with entities", () => {
    assert.deepEqual(copied(failing("hunter&#x26;22"), "hunter&22"), ["Zürich: [secret]"]);
  });

  it("are redacted if they are truncated", () => {
    assert.deepEqual(copied(failing("hunter&amp;22").slice(0, -5), "hunter&22"), ["a.xml"]);
  });

  it("stay readable if the rest of a line is redacted", () => {
    assert.deepEqual(copied(failing("syntax error at line 1 near: hunter"), "hunter22"), [
      "Zürich: syntax error at line 1 near: [secret]",
    ]);
  });
});
