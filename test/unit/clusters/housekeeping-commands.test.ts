import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { detachOthers } from "../../../automation/clusters/removal/attached";
import { removeLeftovers } from "../../../core/inventory/engine-labels";
import { LABEL } from "../../../core/plan/labels";
import { FakeDocker, inspected } from "../fake-docker";

/**
 * A fake docker client with two containers. Each container disappears after one `docker logs --follow`. New lines are
 * written in the order of their timestamps, as they are on a real engine.
 */
const client = `
line() { echo "2026-01-31T12:00:0$1.000000000Z $2"; }
case "$*" in
  *name=*|"network ls"*|"volume ls"*) ;;
  "container ls"*) printf 'c-master-1\\nc-agent-1\\n' ;;
  ${inspected()}
  "logs --follow"*) [ -e "$0.$6" ] && { echo "Error: No such container: $6" >&2; exit 1; }
    touch "$0.$6"; line 4 old
    if [ "$6" = c-master-1 ]; then line 5 leads >&2; touch "$0.led"
    else until [ -e "$0.led" ]; do sleep 0.05; done; line 6 down; fi ;;
  *c-master-1) line 1 starts; line 3 elected >&2; line 4 old ;;
  *c-agent-1) line 2 registers; line 4 old; echo "$*" >"$0.words" ;;
esac
`;

describe("mesos-matrix logs", () => {
  it("merges the logs of all containers in timestamp order", async () => {
    using docker = new FakeDocker(client);
    const { stdout, stderr } = await docker.run("logs", "c", "--follow");
    const old = "master-1 | starts\nagent-1 | registers\nmaster-1 | elected\nagent-1 | old\nmaster-1 | old\n";
    assert.deepEqual([stdout, stderr], [`${old}master-1 | leads\nagent-1 | down\n`, ""]);
  });

  it("passes valid --tail and --since options on to Docker", async () => {
    using docker = new FakeDocker(client);
    assert.match((await docker.run("logs", "c", "--since", "soon")).stderr, /such as 10m, or a time/);
    await docker.run("logs", "c", "agent-1", "--tail", "5", "--since", "2026-01-31");
    const asked = readFileSync(path.join(docker.folder, "docker.words"), "utf8");
    assert.match(asked, /--tail 5 --since 2026-01-31T00:00/);
  });
});

describe("mesos-matrix ls", () => {
  it("omits a cluster that was removed by hand", async () => {
    const labels = { [LABEL.cluster]: "here", [LABEL.run]: "0a1b2c3d", [LABEL.role]: "master" };
    using docker = new FakeDocker(
      `case "$*" in "container ls"*) echo here-master-1 ;; ${inspected(labels)} esac`,
    );
    for (const name of ["here", "gone"]) docker.record(name);
    const { stdout } = await docker.run("ls");
    assert.match(stdout, /^here .* 1\/1 /m);
    assert.doesNotMatch(stdout, /gone/);
  });
});

describe("detachOthers", () => {
  const client = `echo "$*" >>"$0.words"
case "$*" in
  *name=*) ;;
  "container ls"*) echo c-master-1 ;;
  "network ls"*) echo c-net ;;
  "network inspect"*) echo '[{"Name":"c-net","Containers":{"a":{"Name":"c-master-1"},"b":{"Name":"mine"}}}]' ;;
  ${inspected()}
esac`;

  for (const [asked, args] of [
    [false, "network disconnect --force c-net mine"],
    [true, "container rm --force mine"],
  ] as const)
    it(`${asked ? "removes" : "detaches"} a user's container on the cluster's network`, async () => {
      using docker = new FakeDocker(client);
      const messages: string[] = [];
      await docker.here(() => detachOthers("c", asked, (text) => messages.push(text)));
      assert.match(messages.join("\n"), /^the container mine is not part of c.*(?:\nto remove it: .*)?$/);
      const done = readFileSync(path.join(docker.folder, "docker.words"), "utf8");
      assert.deepEqual(done.match(/^.*(?:disconnect|rm) .*$/gm), [args]);
    });
});

describe("removeLeftovers", () => {
  /** A fake docker client. The first `last` attempts to remove its container fail with "already in progress". */
  const client = (last: number): string => `
tries="$(cat "$0.tries" 2>/dev/null)"
case "$*" in
  *name=*) ;;
  "container ls"*) [ -e "$0.gone" ] || echo c-agent-1 ;;
  ${inspected()}
  "container rm"*) echo "x$tries" >"$0.tries"
    [ "\${#tries}" -lt ${last} ] || { touch "$0.gone"; echo "Error: No such container: c-agent-1" >&2; exit 1; }
    echo "removal of container c-agent-1 is already in progress" >&2; exit 1 ;;
esac`;

  it("waits for a container that the engine is already removing", async () => {
    using docker = new FakeDocker(client(3));
    await docker.here(async () => assert.deepEqual(await removeLeftovers("c"), []));
  });
});

describe("container removal order", () => {
  const client = (version: string, network: string): string => `
! grep -qs b "$0.removed" || exit 0
case "$*" in
  *name=*) ;;
  version*) echo '{"Version":"${version}"}' ;;
  ${inspected()}
  "container ls"*) echo a; echo b ;;
  "network ls"*) echo "${network}" ;;
  "container rm --force --volumes"*) shift 4; echo "$*" >>"$0.removed" ;;
esac`;

  for (const [version, network, groups] of [
    ["20.10.24+dfsg1", "c-net", ["a", "b"]],
    ["dev", "c-net", ["a", "b"]],
    ["28.1.0", "c-net", ["a b"]],
    ["29.0.0", "c-net", ["a b"]],
    ["20.10.24+dfsg1", "", ["a b"]],
  ] as const) {
    const how = groups.length === 1 ? "together" : "one by one";
    it(`removes ${network === "" ? "host-network" : "bridged"} containers ${how} on Docker ${version}`, async () => {
      using docker = new FakeDocker(client(version, network));
      await docker.here(async () => assert.deepEqual(await removeLeftovers("c"), []));
      assert.deepEqual(
        readFileSync(path.join(docker.folder, "docker.removed"), "utf8").trim().split("\n"),
        groups,
      );
    });
  }
});
