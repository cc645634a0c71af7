import assert from "node:assert/strict";
import type { EngineEvent } from "@pulumi/pulumi/automation";
import { progressOf } from "../../../automation/clusters/update/up-progress";
import { nextLine, type ProgressLine } from "../../../core/images/upload/progress";

describe("the progress of up", () => {
  it("counts a replaced container once, and ends at the total", () => {
    const lines: string[] = [];
    const follow = progressOf(3, (_phase, text) => lines.push(text));
    const step = (key: string, op: string, result = op): void => {
      const urn = `urn:pulumi:a::b::docker:index/container:Container::a/${key}`;
      follow({ resourcePreEvent: { metadata: { urn, op } } } as EngineEvent);
      follow({ resOutputsEvent: { metadata: { urn, op: result } } } as EngineEvent);
    };
    for (const key of ["master-1", "agent-1", "agent-2"]) step(key, "refresh", "update");
    step("master-1", "same");
    for (const op of ["delete-replaced", "replace", "create-replacement"]) step("agent-1", op);
    step("agent-2", "same");
    assert.deepEqual(lines, ["2/3 containers", "3/3 containers"]);
  });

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
