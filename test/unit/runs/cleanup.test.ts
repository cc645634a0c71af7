import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { cleanUp } from "../../../automation/runs/cell/cleanup";
import { Scratch } from "../../e2e/harness";
import { FakeDocker, useFakeDocker } from "../fake-docker";

describe("a cell whose cluster stays warm", () => {
  it("stops the user's containers, even if one has exited", async () => {
    using scratch = new Scratch();
    using fake = new FakeDocker(`echo "$@" >> '${scratch.path}/calls'; exit 1`);
    const containers = [
      { role: "master", name: "c-master-1" },
      { role: "user", name: "c-db" },
      { role: "user", name: "c-scheduler" },
    ];
    const job = { change: { after: { spec: { name: "c" }, plan: { containers } } }, keep: {}, warm: {} };
    const context = {
      signal: new AbortController().signal,
      judged: { verdict: "passed" },
      up: { kind: "ready" },
    };
    const restore = useFakeDocker(fake.folder);
    const cleanup = await cleanUp(...([job, context] as unknown as Parameters<typeof cleanUp>)).finally(
      restore,
    );
    assert.equal(cleanup.warm, true);
    assert.match(readFileSync(`${scratch.path}/calls`, "utf8"), /^kill c-db c-scheduler$/m);
  });
});
