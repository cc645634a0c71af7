import assert from "node:assert/strict";
import { LogPosition } from "../../../core/engine/log-position";

describe("a followed log", () => {
  const read = (position: LogPosition, lines: readonly string[]): string[] =>
    lines.filter((line) => position.isNew(line));

  it("keeps new lines that share a timestamp with those already read", () => {
    const position = new LogPosition(["1 a", "2 b"]);
    assert.equal(position.rewind(), "2");
    assert.deepEqual(read(position, ["1 a", "2 b", "2 c", "2 b", "3 d"]), ["2 c", "2 b", "3 d"]);
  });

  it("repeats no line, however often it is read again", () => {
    const position = new LogPosition([]);
    const log = ["1 a", "2 b", "2 b", "2 c"];
    const rounds = [1, 2, 3].map(() => {
      position.rewind();
      return read(position, log);
    });
    assert.deepEqual(rounds, [log, [], []]);
  });
});
