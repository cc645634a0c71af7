import assert from "node:assert/strict";
import { nextLine, type ProgressLine } from "../../../core/images/upload/progress";

describe("the progress of up", () => {
  it("adds up the uploads to all hosts, and logs a line per tenth", () => {
    const lines: ProgressLine[] = [];
    for (let second = 0; second <= 100; second++) {
      const layer = { digest: "a", bytes: 100e6, sent: second * 1e6 };
      const transfers = [
        { ...layer, host: "h1" },
        { ...layer, host: "h2" },
        { ...layer, host: "h2", sent: 0 },
      ];
      const line = nextLine(transfers, lines.at(-1), second * 1000);
      if (line !== undefined) lines.push(line);
    }
    assert.deepEqual([lines.length, lines.at(-1)?.text], [11, "sending images to 2 hosts: 200 of 200 MB"]);
  });

  it("promises no total while uploads may join, and logs no line just because one did", () => {
    const first = { host: "h1", digest: "a", bytes: 68e6, sent: 34e6 };
    const line = nextLine([first], undefined, 0);
    assert.equal(nextLine([first, { ...first, digest: "b", sent: 0 }], line, 5000), undefined);
    assert.equal(line?.text, "sending images to h1: 34 MB sent, 34 MB queued");
  });
});
