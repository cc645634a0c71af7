import assert from "node:assert/strict";
import * as command from "@pulumi/command";
import * as docker from "@pulumi/docker";
import type { Stack } from "@pulumi/pulumi/automation";
import { Cluster } from "../../components/index";
import { openStack } from "../../core/pulumi/stack";
import { uniqueName } from "../helpers/harness";
import { remove, resourcesOf, settings } from "../helpers/library-stack";
import { withImages } from "../helpers/with-images";

describe("Cluster in a user's Pulumi program", () => {
  const name = uniqueName("lib-own");
  let stack: Stack | undefined;
  withImages();
  after(() => remove(stack, name));

  it("becomes ready before the resources that depend on it are created", async () => {
    ({ stack } = await openStack(name, () => {
      const providers = [new docker.Provider("mine")];
      const cluster = new Cluster("ci", { ...settings, name }, { providers });
      // This command uses none of the cluster's outputs, so only `dependsOn` makes it wait.
      new command.local.Command(
        "after",
        { create: `docker ps --quiet --filter label=mesos-matrix.cluster=${name} | wc -l` },
        { dependsOn: [cluster] },
      );
      return Promise.resolve({
        agent: cluster.containers["agent-1"]?.name,
        master: cluster.masterUrls["master-1"],
      });
    }));
    await stack.up();
    const resources = await resourcesOf(stack);
    const providers = resources
      .filter(({ type }) => type.startsWith("docker:"))
      .map(({ provider }) => provider?.split("::").at(-2));
    assert.deepEqual(providers, Array(7).fill("mine"));
    assert.equal(String(resources.find(({ urn }) => urn.endsWith("::after"))?.outputs?.stdout).trim(), "3");
    const { agent, master } = resources[0]?.outputs ?? {};
    assert.equal(agent, `${name}-agent-1`);
    assert.equal((await fetch(`${String(master)}/health`)).status, 200);
    await stack.preview({ expectNoChanges: true });
  });
});
