import assert from "node:assert/strict";
import fs, { linkSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { mock } from "node:test";
import { createZipArchiveSync, deflateRawSync, gzipSync, ZipEntry, zstdCompressSync } from "node:zlib";
import { setTimeout as pause } from "node:timers/promises";
import { taskFile } from "../../../automation/observation/evidence/evidence";
import { redactEvidence } from "../../../automation/observation/evidence/redact-evidence";
import { readExchange } from "../../../automation/observation/exchange/message";
import { CellFilter } from "../../../automation/runs/cell/redact-cell";
import { PacedLines } from "../../../automation/runs/test/line-batches";
import { unstarted } from "../../../automation/runs/results/cell-basics";
import { redactFolder, redactRun } from "../../../automation/runs/results/redact-results";
import { runChild } from "../../../core/system/child-process";
import type { CellJob } from "../../../automation/worker/protocol";
import { inBinaryFile } from "../../../core/redaction/in-file";
import { SecretFilter } from "../../../core/redaction/filter";
import { evidence } from "../evidence/fixtures";
import { clusterSpec } from "../fixtures";
import { useEnv, useScratch } from "../../helpers/scratch";
import { until } from "../../helpers/until";

const value = 'hush "é" <hush>';

function knowing(hidden: string): SecretFilter {
  const filter = new SecretFilter();
  filter.learn(hidden);
  return filter;
}

describe("a value that is learned after it was written", () => {
  const scratch = useScratch();
  const read = (file: string): string => readFileSync(scratch.at(file), "utf8");

  it("is removed from the record, the state, logs and JUnit files, which all stay readable", () => {
    const message = {
      kind: "event",
      id: 1,
      at: "",
      master: "m",
      connection: 1,
      protocol: "json",
      type: "UPDATE",
    };
    const lines = [{ kind: "header", format: 1 }, { ...message, body: { message: value } }, { kind: "end" }];
    scratch.file("exchange.jsonl", lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    scratch.file("state/master-1.json", JSON.stringify({ message: value }));
    scratch.file("attempt-1/logs/own.log", `a ${value}\n`);
    scratch.file("attempt-1/a.xml", '<testsuite message="hush &quot;&#233;&quot; &lt;hush>"/>');
    assert.deepEqual(redactFolder(scratch.path, knowing(value), "*.xml"), []);
    const body = { message: "[secret]" };
    assert.deepEqual(readExchange(scratch.at("exchange.jsonl")), {
      messages: [{ ...message, body }],
      gaps: [],
    });
    assert.deepEqual(JSON.parse(read("state/master-1.json")), body);
    assert.equal(read("attempt-1/logs/own.log"), "a [secret]\n");
    assert.match(read("attempt-1/a.xml"), /<testsuite message="\[secret\]">/);
  });

  it("is removed from a large log that is still being written, and no other byte changes", async () => {
    const before = Buffer.alloc(2 ** 21 - 5, "\xff a\n", "latin1");
    const after = Buffer.alloc(2 ** 21, "b");
    const [text, log] = [scratch.at("text"), scratch.at("test.log")];
    writeFileSync(text, Buffer.concat([before, Buffer.from(value), after]));
    const argv = ["sh", "-c", 'cat "$0"; while [ -e "$0" ]; do sleep 0.02; done; printf end', text];
    const test = runChild({ argv, env: {}, timeout: undefined, signal: new AbortController().signal, log });
    await until("the value in the log", () => readFileSync(log).includes(value) || undefined);
    redactFolder(scratch.path, knowing(value));
    fs.rmSync(text);
    await test;
    assert.ok(
      readFileSync(scratch.at("test.log")).equals(
        Buffer.concat([before, Buffer.from("[secret]"), after, Buffer.from("end")]),
      ),
    );
  });

  it("stays in the test's other files, and in a file that a link points to", () => {
    for (const file of ["cell/own.txt", "outside/a.log"]) scratch.file(file, value);
    symlinkSync(scratch.at("outside/a.log"), scratch.at("cell/test.log"));
    symlinkSync(scratch.at("outside"), scratch.at("cell/logs"));
    redactFolder(scratch.at("cell"), knowing(value), "**/*.log");
    assert.deepEqual([read("cell/own.txt"), read("outside/a.log")], [value, value]);
  });

  it("is removed from the files and the result of a cell that ended earlier", () => {
    const about = {
      index: 0,
      displayName: "",
      coordinates: {},
      fingerprint: "",
      simulated: false,
      images: [],
    };
    const cell = (name: string, text: string): ReturnType<typeof unstarted> => ({
      ...unstarted({ ...about, name }, { verdict: "failed", reason: text, exitCode: 5 }),
      logs: [{ file: "a/a.log", tail: [text] }],
    });
    scratch.file("a/test.log", value);
    scratch.file("build.log", value);
    const changed = redactRun(scratch.path, [cell("a", value), cell("b", "")], knowing(value), undefined);
    assert.deepEqual(changed, [cell("a", "[secret]")]);
    assert.deepEqual([read("a/test.log"), read("build.log")], ["[secret]", "[secret]"]);
    scratch.file("a/test.log", value);
    redactRun(scratch.path, [cell("a", "")], knowing(value), undefined, true);
    assert.equal(
      read("a/test.log"),
      "[secret]",
      "a run's only cell is filtered for what its baselines revealed",
    );
  });

  it("reaches test.log and the runner while the test still runs", async () => {
    const after = { plan: evidence().plan, spec: clusterSpec() };
    const job = { change: { after }, test: { env: {} }, key: "key", names: [], out: scratch.path };
    const runner = new SecretFilter();
    using cell = new CellFilter(job as unknown as CellJob, {
      ...{
        parent: "",
        turn: AbortSignal.abort(),
        frameworkSeen: new AbortController(),
        announce: () => undefined,
        endTurn: () => undefined,
        signal: new AbortController().signal,
        progress: () => undefined,
        warn: () => undefined,
      },
      share: (learned) => runner.adopt(learned),
    });
    scratch.file("test.log", value);
    const mark = cell.filter.hide(value);
    while (read("test.log") !== mark) await pause(50);
    assert.equal(runner.text(value), "[secret]");
  });

  it("can be kept out of the progress, because lines wait until the test has ended or the delay is over", async () => {
    const shown: string[] = [];
    const paced = new PacedLines(0, 60_000, ({ lines }) => shown.push(...lines));
    paced.add("one");
    await pause(20);
    paced.add("two");
    assert.equal(shown.length, 0);
    paced.flush();
    assert.deepEqual(shown, ["one", "two"]);
  });
});

describe("a declared secret in the test's own files", () => {
  const scratch = useScratch();
  const temporary = useScratch();
  useEnv(() => ({ TMPDIR: temporary.path }));
  const secret = 'k3y "é" 0f-the-db';
  const line = Buffer.from(`KEY=${secret}\n`.repeat(20));
  const zip = (content: Buffer, method: "store" | "deflate" = "deflate"): Buffer =>
    Buffer.concat([...createZipArchiveSync([ZipEntry.createSync("env", content, { method })])]);

  function filtered(files: Record<string, Buffer | string>, declared = [secret]): string[] {
    for (const [name, content] of Object.entries(files))
      writeFileSync(scratch.file(`cell/${name}`, ""), content);
    return redactFolder(scratch.at("cell"), new SecretFilter().declare(declared));
  }
  const read = (file: string): Buffer => readFileSync(scratch.at(`cell/${file}`));

  it("is hidden in text of any name, which stays valid", () => {
    const files = { "env.txt": `KEY=${secret}`, "attempt-1/a/.conf.json": JSON.stringify({ secret }) };
    assert.deepEqual(filtered(files), []);
    assert.deepEqual(Object.keys(files).map(read).map(String), ["KEY=[secret]", '{"secret":"[secret]"}']);
  });

  it("is overwritten in binary files and in UTF-16, which keep their length", () => {
    const wide = (text: string): Buffer => Buffer.from(`\ufeff${text}\n`, "utf16le");
    const files = { dump: `\0${secret}\0`, "le.log": wide(secret), be: wide(secret).swap16() };
    assert.deepEqual(filtered(files), []);
    const stars = "*".repeat(secret.length);
    assert.deepEqual(Object.keys(files).map(read), [
      Buffer.from(`\0*${stars}\0`),
      wide(stars),
      wide(stars).swap16(),
    ]);
  });

  it("stays in the original of a hard link", () => {
    scratch.file("cell/a", "");
    const original = scratch.file("project/.env", `${"a\n".repeat(50_000)}${secret}`);
    linkSync(original, scratch.at("cell/env"));
    filtered({});
    assert.equal(String(read("env")), `${"a\n".repeat(50_000)}[secret]`);
    assert.ok(readFileSync(original, "utf8").endsWith(secret));
  });

  const unfilterable = {
    "a.gz": [gzipSync(line), "its gzip data has a secret"],
    "cut.gz": [gzipSync(line).subarray(0, -9), "its gzip data has a secret"],
    "dump.bin": [
      Buffer.concat([Buffer.alloc(9), gzipSync(line), Buffer.from("more")]),
      "its gzip data has a secret",
    ],
    "named.gz": [
      Buffer.concat([Buffer.from("\x1f\x8b\x08\x08\0\0\0\0\0\x03env\0", "latin1"), deflateRawSync(line)]),
      "its gzip data has a secret",
    ],
    "stored.zip": [zip(line, "store"), "its zip data has a secret"],
    "a.zst": [zstdCompressSync(line), "its zstd data has a secret"],
    "a.zip": [zip(line), "its zip data has a secret"],
    "nested.tar": [Buffer.concat([Buffer.alloc(512), gzipSync(zip(line))]), "its zip data has a secret"],
    "a.xz": [Buffer.from("fd377a585a000004", "hex"), "its xz data cannot be searched"],
    [`${secret}.txt`]: [Buffer.from("a"), "its name has a secret"],
  } as const;
  for (const [name, [content, why]] of Object.entries(unfilterable))
    it(`moves ${name} to a private folder, because ${why}`, () => {
      const [warning = "", ...others] = filtered({ [name]: content, other: "" });
      const [first, folder = ""] = warning.split("\nit was moved to ");
      assert.deepEqual([first, others], [`${name} could not be filtered for secrets: ${why}`, []]);
      assert.deepEqual(readdirSync(scratch.at("cell")), ["other"]);
      assert.deepEqual(readFileSync(`${folder}/${name}`), content);
      assert.equal(statSync(folder).mode & 0o777, 0o700);
    });

  for (const [what, refused, left, remedy] of [
    ["is on another file system", ["renameSync"], [], /\nit was moved to /],
    ["cannot be written", ["renameSync", "copyFileSync"], ["a.gz"], /\nremove it before you share/],
  ] as const)
    it(`says what became of such a file if the private folder ${what}`, () => {
      try {
        for (const name of refused) mock.method(fs, name, () => assert.fail("refused"));
        assert.match(filtered({ "a.gz": gzipSync(line) }).join(), remedy);
      } finally {
        mock.reset();
      }
      assert.deepEqual(readdirSync(scratch.at("cell")), left);
    });

  it("has no warning for a file that has gone meanwhile", () => {
    const gone = Object.assign(new Error("gone"), { code: "ENOENT" });
    try {
      mock.method(fs, "openSync", () => assert.fail(gone));
      assert.deepEqual(filtered({ "a.log": secret }), []);
    } finally {
      mock.reset();
    }
  });

  it("cannot be ruled out in compressed data that goes on past the first block", () => {
    const filter = new SecretFilter().declare([secret]);
    assert.throws(() => inBinaryFile(gzipSync("a"), filter, true), /too large to search its gzip data/);
  });

  it("leaves an archive without the secret alone, and any archive if no secret is declared", () => {
    const files = {
      "a.zip": zip(Buffer.alloc(999)),
      "a.gz": gzipSync("a"),
      chance: "\0\x1f\x8b\x08PK\x03\x04",
    };
    assert.deepEqual(filtered(files), []);
    assert.deepEqual(read("a.zip"), files["a.zip"]);
    assert.deepEqual(filtered({ "a.xz": unfilterable["a.xz"][0] }, []), []);
  });
});

describe("the user of a URL", () => {
  const name = "CoarseGrainedScheduler";
  const line = `Mesos${name}Backend`;

  for (const kind of ["text", "field", "command", "hide"] as const)
    it(`is hidden only there if it has no password, also after ${kind}()`, () => {
      const filter = new SecretFilter();
      assert.doesNotMatch(filter[kind](`--driver-url spark://${name}@10.0.0.1:40793`), /Coarse/);
      assert.equal(filter.text(line), line);
    });

  it("is hidden everywhere if it has a password, or if the URL is a declared secret", () => {
    const filter = new SecretFilter();
    filter.text(`https://${name}:x-oauth-basic@example.org`);
    for (const one of [filter, new SecretFilter().declare([`https://${name}@example.org`])])
      assert.equal(one.text(line), "Mesos[secret]Backend");
  });
});

describe("the evidence of a cell without a record", () => {
  it("has neither the labels in the state, nor what a framework keeps in ZooKeeper", () => {
    const task = { id: "a", agent: "agent-1", state: "TASK_FAILED", stdout: `got ${value}`, stderr: "" };
    const kept = ['/mesos/json.info_0000000001  {"version":"1.11.0"}', "/marathon/member_1  10.0.0.5:8080"];
    const shared = redactEvidence(
      {
        evidence: { ...evidence(), tasks: [task] },
        answers: new Map([["state/master-1.json", JSON.stringify({ labels: [{ key: "a", value }] })]]),
        zookeeper: [...kept, "/marathon/apps/web  DB pw sleep 100"],
        inspected: [],
        warnings: [],
      },
      new SecretFilter(),
    );
    assert.deepEqual([...shared.answers.values()], ['{"labels":[{"key":"a","value":"[secret]"}]}']);
    assert.equal(shared.evidence.tasks[0]?.stdout, "got [secret]");
    assert.deepEqual(shared.zookeeper, [...kept, "/marathon/apps/web  [secret]"]);
  });

  it("hides the values of a container's variables, except those to show", () => {
    const variables = ["DB_PASSWORD=hunter22", "AWS_SECRET_ACCESS_KEY=x", "API_KEY=y", "MESOS_IP=::"];
    const container = { Name: "/a", Config: { Env: ["PATH=/bin", ...variables] } };
    const { inspected } = redactEvidence(
      {
        evidence: evidence(),
        answers: new Map(),
        zookeeper: [],
        inspected: [container as never],
        warnings: [],
      },
      new SecretFilter({ show: ["PATH"] }),
    );
    const hidden = variables.map((one) => one.replace(/=.*/, "=[secret]"));
    assert.deepEqual(inspected[0]?.Config.Env, ["PATH=/bin", ...hidden]);
  });

  it("keeps a declared secret out of the names of a task's files", () => {
    const task = { id: `load-${value}`, agent: "agent-1", state: "TASK_FAILED", stdout: "", stderr: "" };
    const gathered = { answers: new Map(), zookeeper: [], inspected: [], warnings: [] };
    const filter = new SecretFilter().declare([value]);
    const { tasks } = redactEvidence(
      { ...gathered, evidence: { ...evidence(), tasks: [task] } },
      filter,
    ).evidence;
    assert.equal(taskFile(tasks[0]!, tasks, "stdout"), "task-load-_secret_-stdout.log");
  });
});
