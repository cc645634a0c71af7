import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { killUntrackedProcesses } from "../../../core/change/forgotten-processes";
import { withEnv } from "../../helpers/with-env";
import { engineWith, FakeDocker } from "../fake-docker";

describe("killUntrackedProcesses", () => {
  it("uses the shell of a Mesos image for a stopped container of the user's", async () => {
    const engine = engineWith([
      { key: "migrate", role: "user", exitCode: 0 },
      { key: "db", role: "user" },
      { key: "master-1", role: "master" },
    ]);
    using docker = new FakeDocker(`case "$*" in run*) echo "$*" >"$0.run" ;; ${engine} esac`);
    using _state = withEnv({ XDG_STATE_HOME: docker.folder });
    await docker.here(() => killUntrackedProcesses("c"));
    assert.match(
      readFileSync(path.join(docker.folder, "docker.run"), "utf8"),
      /--entrypoint sh image-of-master-1 -c [^]* sh c-migrate\n$/,
    );
  });
});
