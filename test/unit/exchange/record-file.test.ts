import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { recordExchange } from "../../../automation/observation/recorder/recording";
import { type Message, readExchange } from "../../../automation/observation/exchange/message";
import { RecordFile, type SizeLimit } from "../../../automation/observation/recorder/capture/record-file";
import { planCluster } from "../../../core/plan/cluster";
import { clusterSpec, planInputs } from "../fixtures";
import { useScratch } from "../../helpers/scratch";

describe("the file of a recorded exchange", () => {
  const scratch = useScratch();
  let file: string;
  beforeEach(() => (file = scratch.at("exchange.jsonl")));

  const at = "2026-01-01T00:00:00.000Z";
  const versions = { masters: "1.11.0", agents: ["1.4.3"] };
  const message = (id: number): Message => ({
    kind: "event",
    id,
    at,
    master: "m",
    connection: 1,
    protocol: "json",
    type: "é\n",
  });
  const messages = Array.from({ length: 90 }, (_, i) => message(i + 10));
  const write = (limit?: SizeLimit): void => {
    const record = new RecordFile(file, versions, limit);
    for (const one of messages) record.add(one);
    record.end(at);
  };

  it("is read back as it was written", () => {
    assert.equal(readExchange(file), undefined);
    write();
    assert.deepEqual(readExchange(file), { messages, gaps: [], versions, ended: at });
  });

  it("has one line for a body however its JSON was laid out", () => {
    const body = { type: "é", list: [1, null] };
    const indented = JSON.stringify(body, null, 2);
    const sources = [
      JSON.stringify(body),
      ` ${indented.replaceAll("\n", "\t")} `,
      indented,
      indented.replaceAll("\n", "\r"),
    ];
    const sent = sources.map((_, i) => ({ ...message(i + 1), body }));
    const record = new RecordFile(file, versions);
    for (const [i, one] of sent.entries()) record.add(one, sources[i]);
    record.end(at);
    assert.deepEqual(readExchange(file), { messages: sent, gaps: [], versions, ended: at });
    assert.doesNotMatch(readFileSync(file, "utf8"), /\r/);
  });

  it("is read back when ASCII and other text alternate over megabytes", () => {
    const sent = ["a", "€", "b", "é"].map((letter, i) => ({
      ...message(i + 1),
      type: "",
      body: letter.repeat(2_200_000),
    }));
    const record = new RecordFile(file, versions);
    for (const one of sent) record.add(one);
    record.end(at);
    assert.ok(isDeepStrictEqual(readExchange(file)?.messages, sent));
  });

  it("keeps its beginning and its end past the size limit", () => {
    const line = Buffer.byteLength(JSON.stringify(message(10))) + 1;
    write({ head: 3 * line, tail: 2 * line });
    const { messages: kept, gaps } = readExchange(file)!;
    assert.deepEqual(
      kept.map(({ id }) => id),
      [10, 11, 12, 98, 99],
    );
    assert.deepEqual(
      gaps.map(({ reason, after, text }) => [reason, after, parseInt(text)]),
      [["dropped", 12, 85]],
    );
  });

  it("has a gap wherever it was cut off", () => {
    write();
    const whole = readFileSync(file);
    for (const size of [0, 10, whole.indexOf(10) + 1, whole.lastIndexOf(10, -2) + 1, whole.length - 2]) {
      writeFileSync(file, whole.subarray(0, size));
      assert.equal(readExchange(file)?.gaps.at(-1)?.reason, "cut-short", `at ${size}`);
    }
  });

  it("says why the recording did not start, and a file that cannot be written is only a gap", async () => {
    const gapsAt = async (where: string): Promise<string[]> => {
      const options = { recorder: { unavailable: "no image" }, secrets: [], file: where };
      await using recording = recordExchange(planCluster(clusterSpec(), planInputs()), options);
      await recording.begin();
      await recording.stop();
      return recording.gaps.map(({ text }) => text);
    };
    assert.deepEqual(await gapsAt(file), ["the recording did not start: no image"]);
    assert.deepEqual(
      readExchange(file)?.gaps.map(({ reason }) => reason),
      ["not-started"],
    );
    assert.match(
      (await gapsAt(path.join(file, "below"))).join("\n"),
      /^the record cannot be written \(ENOTDIR/,
    );
  });
});
