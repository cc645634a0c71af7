import assert from "node:assert/strict";
import { killUntrackedProcesses } from "../../../core/change/forgotten-processes";
import { useFakeMachine } from "../fake/machine";
import { LABEL } from "../../../core/model/labels";

describe("killUntrackedProcesses", () => {
  const machine = useFakeMachine();
  it("uses the shell of a Mesos image for a stopped container of the user's", async () => {
    machine.add("c-migrate", { labels: { [LABEL.role]: "user" }, state: "exited" });
    machine.add("c-db", { labels: { [LABEL.role]: "user" } });
    machine.add("c-master-1", { labels: { [LABEL.role]: "master" } });
    await killUntrackedProcesses("c");
    assert.match(machine.changes.join(), /--entrypoint sh image-of-c-master-1 -c [^]* sh c-migrate$/);
  });
});
