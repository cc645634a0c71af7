import assert from "node:assert/strict";
import { updateApps } from "../../../core/apps/update";
import type { AppClient } from "../../../core/apps/requests";
import type { SentApps } from "../../../core/model/app-input";
import type { JsonObject } from "../../../core/model/spec/spec";
import { finishPlan } from "../../../core/update/draft";
import { planCluster } from "../../../core/plan/cluster";
import type { ClusterPlan } from "../../../core/model/plan";
import { clusterSpec, marathon as marathonSpec, planInputs } from "../fixtures";
import { SimulatedMarathon } from "./simulated-marathon";

const app = (id: string, more: JsonObject = {}): JsonObject => ({
  id,
  cmd: "serve",
  cpus: 0.1,
  mem: 32,
  healthChecks: [{ protocol: "HTTP", portIndex: 0 }],
  ...more,
});
const tooLarge = { cpus: 9 };

/** Updates a cluster as Pulumi does: the plan is always stored, and the command's output only if it succeeds. */
class Stack {
  readonly marathon = new SimulatedMarathon();
  plan: ClusterPlan | undefined;
  sent: SentApps = { sent: [] };

  /** Returns the requests that changed something. */
  async up(definitions: JsonObject[], client: AppClient = this.marathon): Promise<string[]> {
    const apps = definitions.map((definition) => ({ definition }));
    const plan = planCluster(clusterSpec({ marathon: marathonSpec(), apps, appsTimeout: 0 }), planInputs());
    this.plan = finishPlan({ deployed: { plan: this.plan, applied: this.plan } }, plan);
    this.marathon.changes.length = 0;
    this.sent = await updateApps(client, this.plan.apps, this.sent, () => undefined);
    return this.marathon.changes;
  }
}

describe("deploying a cluster's apps", () => {
  const a = app("/a");
  const b = app("/b");

  it("sends all of them before it waits for any, in the same order however they are listed", async () => {
    const stack = new Stack();
    await assert.rejects(stack.up([app("/c"), app("/b", tooLarge), app("/a", tooLarge)]), (error: Error) => {
      assert.match(
        error.message,
        /^\/a and \/b are not healthy after .*\n {2}- \/a: 0 of 1 .*\n {2}- \/b: 0 of 1 /,
      );
      return true;
    });
    assert.deepEqual(stack.marathon.changes, ["PUT /v2/apps/a", "PUT /v2/apps/b", "PUT /v2/apps/c"]);
  });

  it("sends only an app that has changed or that Marathon lacks, and leaves the scaling of the others", async () => {
    const stack = new Stack();
    await stack.up([a, b, app("/c")]);
    await stack.marathon.byHand("PUT", "/v2/apps/a", { instances: 3 });
    await stack.marathon.byHand("DELETE", "/v2/apps/c");
    const edited = [a, app("/b", { cmd: "serve --fast" }), app("/c")];
    assert.deepEqual(await stack.up(edited), ["PUT /v2/apps/b", "PUT /v2/apps/c"]);
    assert.deepEqual(await stack.up(edited), []);
    assert.equal((await stack.marathon.app("/a")).instances, 3);
  });

  it("sends only the edited app of a stack that has no record of what was sent", async () => {
    const stack = new Stack();
    await stack.up([a, b]);
    stack.sent = { sent: [] };
    assert.deepEqual(await stack.up([a, app("/b", { instances: 2 })]), ["PUT /v2/apps/b"]);
  });

  it("takes up an unhealthy app again, and sends the earlier definition if the edit is undone", async () => {
    const stack = new Stack();
    await stack.up([a, b]);
    for (let round = 0; round < 2; round++)
      await assert.rejects(stack.up([a, app("/b", tooLarge)]), /^AppError: \/b is not healthy/);
    assert.deepEqual(await stack.up([a, b]), ["PUT /v2/apps/b"]);
  });

  it("removes an app that has left the file before it sends the group that takes its id", async () => {
    const stack = new Stack();
    await stack.up([a, b]);
    const changes = await stack.up([{ id: "/a", apps: [app("web")] }, b]);
    assert.deepEqual(changes, ["DELETE /v2/apps/a", "PUT /v2/groups/a"]);
    await stack.up([]);
    assert.deepEqual(stack.marathon.running, []);
  });

  it("sends an app again whose secret has changed", async () => {
    const marathon = new SimulatedMarathon();
    const deploy = async (password: string): Promise<number> => {
      const definition = app("/a", { env: { PASSWORD: password } });
      const plan = {
        key: "app-a",
        id: "/a",
        kind: "app",
        definition,
        secretEnv: ["PASSWORD"],
        timeoutSeconds: 0,
      } as const;
      await updateApps(marathon, [plan], { sent: [] }, () => undefined);
      return marathon.changes.length;
    };
    assert.deepEqual([await deploy("one"), await deploy("one"), await deploy("two")], [1, 1, 2]);
  });

  it("reports all refusals together", async () => {
    const refusing: AppClient = {
      ask: (method) => Promise.resolve({ status: method === "PUT" ? 422 : 404, body: { message: "no" } }),
    };
    await assert.rejects(new Stack().up([a, b], refusing), {
      message: "Marathon refuses /a: 422 no\nMarathon refuses /b: 422 no",
    });
  });
});
