// around-pulumi.test.ts runs the steps on nodes. Here they are only noted, to see which of them an update takes.
import assert from "node:assert/strict";
import {
  beginUpdate,
  finishApps,
  repairCluster,
  settleNodes,
  type UpdateOptions,
} from "../../../core/change/apply";
import type { ClusterChange, Deployed } from "../../../core/model/cluster-change";
import { diffWithStack } from "../../../core/update/assessment";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { planOf, specOf } from "../plan/edits";
import { deployedWith, ownership } from "../plan/requests";
import * as goneAgents from "../../../core/readiness/rollout/gone-agents";
import * as appImages from "../../../core/change/app-images";
import * as appReadiness from "../../../core/change/app-readiness";
import * as apps from "../../../core/change/apps";
import * as resume from "../../../core/change/resume";
import * as firewalls from "../../../core/hosts/restore-firewalls";
import * as prove from "../../../core/readiness/prove";
import * as retire from "../../../core/change/retire";
import * as rollout from "../../../core/readiness/rollout/rollout";

describe("the steps of an update", () => {
  const machine = useFakeMachine("test");
  const after = { spec: specOf({}), ownership, plan: planOf({}) };
  const deployed = deployedWith(after.plan);

  /** @param results what some steps do instead of succeeding, by their names */
  async function stepsOf(
    before: Deployed | undefined,
    given: Partial<UpdateOptions> = {},
    results: Record<string, () => unknown> = {},
  ): Promise<string> {
    const taken: string[] = [];
    const step = (name: string) => (): never => {
      taken.push(name);
      return results[name]?.() as never;
    };
    replace(firewalls, "restoreFirewalls", step("firewalls"));
    replace(appImages, "pullOnHosts", step("pull"));
    replace(resume, "resumeNodes", step("resume"));
    replace(retire, "stopSurplusNodes", step("stop"));
    replace(rollout, "rollOut", step("roll out"));
    replace(prove, "proveReady", () => (taken.push("check"), { ready: true }) as never);
    replace(goneAgents, "dismissOldIds", step("agents"));
    replace(apps, "keepApps", step("restore apps"));
    replace(apps, "sendLostApps", step("lost apps"));
    replace(appImages, "restartOutdatedApps", step("restart apps"));
    replace(appReadiness, "awaitApps", step("await apps"));
    replace(appReadiness, "awaitServices", step("services"));
    const ownIds = { identities: [ownership.run] };
    const change = { before, after, diff: diffWithStack(before, after), ownIds } as unknown as ClusterChange;
    const options = {
      isRetry: false,
      signal: new AbortController().signal,
      onProgress: () => undefined,
      ...given,
    };
    for (const phase of [repairCluster, beginUpdate, settleNodes, finishApps]) await phase(change, options);
    return taken.join(", ");
  }

  for (const [title, before, options, expected] of [
    ["a new cluster", undefined, { restoresApps: true }, "services"],
    ["a new cluster with fresh images", undefined, { refreshesApps: true }, "pull, services"],
    ["the CLI", deployed, { restoresApps: true }, "firewalls, resume, stop, agents, restore apps, services"],
    ["a program", deployed, {}, "firewalls, resume, stop, agents, await apps"],
    [
      "a retry",
      deployed,
      { isRetry: true },
      "firewalls, resume, stop, roll out, check, agents, lost apps, await apps",
    ],
    [
      "fresh images",
      deployed,
      { refreshesApps: true },
      "firewalls, pull, resume, stop, agents, restart apps, await apps",
    ],
  ] as const)
    it(`for ${title} are: ${expected}`, async () => {
      assert.equal(await stepsOf(before, options), expected);
    });

  it("let the check after a leader's restart start the user's containers", async () => {
    replace(goneAgents, "dismissOldIds", () => true);
    const calls = replace(prove, "proveReady", () => ({ ready: true }));
    const options = { isRetry: false, signal: new AbortController().signal, onProgress: () => undefined };
    await settleNodes(
      { before: deployed, after, diff: diffWithStack(deployed, after) } as unknown as ClusterChange,
      options,
    );
    assert.equal(calls[0]?.[1].starts, "all");
  });

  it("end with the first problem of an app", async () => {
    const options = { restoresApps: true, refreshesApps: true };
    assert.match(await stepsOf(deployed, options, { "restore apps": () => "/web is down" }), /restore apps$/);
  });

  it("give up the cluster's name if the update cannot begin", async () => {
    const pull = (): never => assert.fail(machine.namesOn("local").join());
    await assert.rejects(stepsOf(undefined, { refreshesApps: true }, { pull }), /test-reservation/);
    assert.deepEqual(machine.namesOn("local"), []);
  });
});
