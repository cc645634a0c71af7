import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { withHosts } from "../../../core/engine/hosts";
import { planCluster } from "../../../core/plan/cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { joinMembers } from "../../../core/readiness/zookeeper-members";
import { FakeDocker } from "../fake-docker";
import { clusterSpec } from "../fixtures";

/** A fake ZooKeeper ensemble that fails after accepting N new members, where N is read from the file `most`. */
const ensemble = `cd "$(dirname "$0")"
case $5 in
  list) cat members ;;
  add)
    most=$(cat most)
    [ "$most" -gt 0 ] || exit 1
    echo $((most - 1)) >most
    echo "$6" >>members
    ;;
esac`;

describe("joinMembers", () => {
  it("adds all ZooKeeper servers even if it is interrupted at any step and rerun", async () => {
    const spec = clusterSpec({ zookeeper: { count: 5, version: undefined, image: undefined } });
    const { readiness } = planCluster(spec, unresolvedInputs(spec));
    const members = readiness.nodes.flatMap(({ member }) => member ?? []);
    using docker = new FakeDocker(ensemble);
    const file = (name: string): string => path.join(docker.folder, name);
    const join = (limit: number): Promise<void> => {
      writeFileSync(file("most"), String(limit));
      return withHosts(readiness.hosts, (links) => joinMembers(readiness, links, () => undefined));
    };
    await docker.here(async () => {
      for (let killed = 0; killed < members.length - 1; killed++) {
        writeFileSync(file("members"), `${members[0] ?? ""}\n`);
        await assert.rejects(join(killed));
        await join(members.length);
        assert.deepEqual(readFileSync(file("members"), "utf8").trim().split("\n"), members);
      }
    });
  });
});
