import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { mock } from "node:test";
import { UploadProgress } from "../../../core/images/upload/progress";
import { useScratch } from "../../helpers/scratch";

describe("the progress of the uploads to a cluster's hosts", () => {
  const scratch = useScratch();
  const chunk = Buffer.alloc(5e6);
  let lines: string[];
  let uploads = 0;
  let now = 0;

  beforeEach(() => {
    lines = [];
    mock.method(Date, "now", () => now);
    mock.method(performance, "now", () => now);
  });
  afterEach(() => mock.reset());

  /** Starts to upload a layer of 100 MB. Each `next` sends 5 MB. */
  function upload(host: string, digest: string): AsyncGenerator<Buffer> {
    const spool = { folder: scratch.path, member: String(uploads++), [Symbol.dispose]: () => undefined };
    const progress = new UploadProgress(spool, host, (line) => lines.push(line));
    progress.expect([{ digest, bytes: 100e6 }]);
    return progress.count(digest, Readable.from(Array.from({ length: 20 }, () => chunk)));
  }

  it("adds them up, counts a shared layer once, and has a line per tenth", async () => {
    const sending = [upload("h1", "a"), upload("h2", "a")];
    upload("h2", "a");
    for (let step = 0; step <= 20; step++, now += 5000) for (const one of sending) await one.next();
    assert.deepEqual([lines.length, lines.at(-1)], [11, "sending images to 2 hosts: 200 of 200 MB"]);
  });

  it("promises no total while uploads may join, and has no line just because one did", async () => {
    const first = upload("h1", "a");
    for (let step = 0; step <= 10; step++, now += 5000) await first.next();
    upload("h1", "b");
    assert.equal(lines.at(-1), "sending images to h1: 50 MB sent, 50 MB queued");
  });
});
