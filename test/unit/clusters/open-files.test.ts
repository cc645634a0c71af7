import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { FakeDocker, useFakeDocker } from "../fake-docker";

describe("openFilesLimit", () => {
  /** Calls it in a new process, because the facts about an engine are cached. */
  function limitOn(securityOptions: readonly string[]): string {
    using docker = new FakeDocker(`case "$1" in
  info) echo '${JSON.stringify({ SecurityOptions: securityOptions })}' ;;
  version) echo '{"Os":"linux","Arch":"amd64"}' ;;
  run) ulimit -n 999; shift 7; exec sh "$@" ;;
esac`);
    using _client = { [Symbol.dispose]: useFakeDocker(docker.folder) };
    const module = JSON.stringify(require.resolve("../../../core/checks/open-files"));
    const script = `require(${module}).openFilesLimit({ target: { kind: "local" } }, "image").then(String).then(console.log)`;
    const env = { ...process.env, XDG_STATE_HOME: docker.folder };
    return execFileSync(process.execPath, ["-e", script], { env, encoding: "utf8" }).trim();
  }

  it("is the hard limit in a container of a rootless engine", () => {
    assert.equal(limitOn(["name=seccomp,profile=builtin", "name=rootless"]), "999");
  });

  it("is not looked for on an engine that runs as root", () => {
    assert.equal(limitOn(["name=seccomp,profile=builtin"]), "undefined");
  });
});
