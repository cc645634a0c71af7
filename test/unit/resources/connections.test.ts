import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { filesToStore } from "../../../components/hosts/connections";
import { declareCluster } from "../../../components/cluster";
import { hostsInState, sshHostType } from "../../../core/ssh/stored-login";
import { portableLogin } from "../../../core/model/logins";
import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { Scratch } from "../../helpers/harness";
import { run } from "../../lab/run";
import { clusterSpec, samplePlan, sshTarget } from "../fixtures";
import { graphOf, promiseOf } from "../../helpers/resource-graph";
import { needsProgram } from "../../helpers/needs";

describe("a program's connections to its hosts", () => {
  needsProgram("ssh-keygen").it(
    "store a key only if it needs no passphrase, and otherwise keep the stored one",
    async () => {
      using scratch = new Scratch();
      const login = sshTarget().hosts[0]!.login;
      const host = { kind: "ssh", key: "h1", ip: "192.0.2.10", login } as const;
      const [open, locked] = ["", "words"].map((passphrase, i) => {
        const identity = path.join(scratch.path, `key-${i}`);
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", passphrase, "-f", identity);
        return identity;
      });
      const stored = portableLogin({ ...login, identity: open }, { stack: "o/p/s", cluster: "locked" });
      const keyFor = async (identity: string | undefined): Promise<string | undefined> =>
        (await filesToStore({ ...host, login: { ...login, identity } }, stored)).privateKey;
      await graphOf(async () => {
        assert.equal(await keyFor(locked), undefined);
        const outputs = { host: { ...host, login: stored }, files: '{"privateKey":"earlier"}' };
        hostsInState([{ type: sshHostType, urn: "urn::locked/h1", outputs }], "locked");
        assert.deepEqual(
          [await keyFor(locked), await keyFor(open)],
          ["earlier", readFileSync(open!, "utf8")],
        );
      });
    },
  );

  it("are used for an update's first step only once the hosts can be reached", async () => {
    const spec = clusterSpec({ target: sshTarget() });
    const plan = samplePlan(spec);
    const nothing = (): Promise<void> => Promise.resolve();
    const steps = { clearHost: nothing, noteContainers: nothing, containersRecorded: nothing };
    const update = {
      note: "note",
      number: 1,
      begin: undefined,
      ...steps,
      applied: () => Promise.resolve(undefined),
      stored: () => undefined,
    };
    let prepared!: pulumi.Resource;
    const graph = await graphOf(() => {
      prepared = new command.local.Command("prepared", {});
      const hosts = Object.fromEntries(
        plan.hosts.map(({ key }) => [key, { engine: "ssh://h", dependsOn: [prepared] }]),
      );
      declareCluster(
        { plan, secrets: {}, files: {}, hosts, update },
        new pulumi.ComponentResource("test:test:Parent", "c"),
      );
    });
    const { dependsOn } = graph.find(({ name }) => name === "update")!.options;
    assert.ok([await promiseOf(pulumi.output(dependsOn))].flat().includes(prepared));
  });
});
