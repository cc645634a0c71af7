import assert from "node:assert/strict";
import { currentCommandLine } from "../../../automation/cli/typed";
import { withoutPassword } from "../../../core/pulumi/backend-choice";

describe("a backend's password", () => {
  for (const [url, shown] of [
    [
      "postgres://jane:p@ss:w%2Fd@db:5432/state?sslmode=disable",
      "postgres://jane@db:5432/state?sslmode=disable",
    ],
    ["postgres://db/state?password=a&sslpassword=b&user=jane", "postgres://db/state?user=jane"],
    ["postgres://db:5432/state?user=jane@corp&password=a", "postgres://db:5432/state?user=jane@corp"],
    [
      "s3://bucket?endpoint=http://minio:9000&profile=a@b",
      "s3://bucket?endpoint=http://minio:9000&profile=a@b",
    ],
  ] as const)
    it(`is left out of ${shown}`, () => assert.equal(withoutPassword(url), shown));

  it("is left out of a suggested command", () => {
    const line = currentCommandLine("run", [], ["run", "--backend", "postgres://jane:hunter2@db/state"]);
    assert.match(line, /^mesos-matrix run --backend '?postgres:\/\/jane@db\/state'?$/);
  });
});
