import assert from "node:assert/strict";
import { beginUpdate } from "../../../core/change/apply";
import { type ChangeOptions, planChange } from "../../../core/change/change";
import { dangerRefusal, dangerWarning } from "../../../core/change/danger-text";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { deletionRefusal, deletionsOf } from "../../../core/update/losses/deletions";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { SimulatedMarathon } from "../components/simulated-marathon";
import { planOf, specOf } from "../plan/edits";
import { dangerIds, snapshotOf } from "../plan/in-stack";
import { deployedWith, ownership } from "../plan/requests";
import * as resume from "../../../core/change/resume";
import * as appSteps from "../../../core/change/apps";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { Loss } from "../../../core/model/losses";
import type { ClusterPlan } from "../../../core/model/plan";
import * as lossImpacts from "../../../core/update/losses/impacts";

const ofCli = { backend: "file://private" };

function plan(settings: object, options: Partial<ChangeOptions>): Promise<ClusterChange> {
  const quiet = { onProgress: () => undefined, signal: undefined };
  return planChange(specOf(settings), {
    deployed: undefined,
    ownership,
    images: unresolvedInputs(specOf(settings)).images,
    ...quiet,
    ...options,
  });
}

describe("what an update deletes beyond the edits of its file", () => {
  const machine = useFakeMachine("test");
  beforeEach(() => (machine.hasImages = true));

  const withDb = { containers: { db: { image: "postgres:16", volumes: ["rows:/data"] } } };
  const before = planOf(withDb);
  const guard = (change: ClusterChange): string | undefined =>
    deletionRefusal(change.after.plan, deletionsOf(change), snapshotOf(before));
  /** Leaves only a network in the cluster's subnet, and these volumes. No container shows whether they are empty. */
  const engineHas = (...names: string[]): void => {
    const volumes = names.map((name) => ({ kind: "volume" as const, id: name, name, labels: {} }));
    machine.engines.local = [
      ...volumes,
      { kind: "network", id: "n", name: "test-net", labels: {}, subnet: before.network!.subnet },
    ];
  };

  describe("a volume that was restored by hand", () => {
    const pruned = { deployed: deployedWith(before, { ...ofCli, ownership: undefined }) };
    const anew = { ...pruned, ownership: { ...ownership, run: "another" } };

    it("needs consent although nothing else is left of the cluster", async () => {
      engineHas("test-volume-rows");
      for (const change of [await plan(withDb, pruned), await plan(withDb, anew), await plan({}, anew)]) {
        assert.match(
          dangerRefusal(change, { file: "c.yaml" }) ?? "",
          /This deletes the volume rows of db\.[^]*data-deleted/,
        );
        assert.equal(guard(change), undefined);
      }
      engineHas();
      const change = await plan(withDb, anew);
      assert.deepEqual([dangerIds(change), guard(change)], [[], undefined]);
    });

    it("needs consent if it is one of several replicas", async () => {
      const three = { zookeeper: { count: 3, image: "apache", version: "3.5" }, masters: { count: 3 } };
      const replicated = planOf(three);
      for (const role of ["zookeeper", "master"]) {
        engineHas(...replicated.volumes.flatMap((one) => (one.role === role ? one.name : [])));
        const change = await plan(three, { deployed: deployedWith(replicated, { ownership: undefined }) });
        assert.deepEqual(dangerIds(change), ["data-deleted"]);
      }
    });

    it("is in Pulumi's warning, as a loss with --refresh", async () => {
      engineHas("test-volume-rows");
      const change = await plan(withDb, { deployed: deployedWith(before), skipsRefresh: true });
      assert.match(dangerWarning(change) ?? "", /This deletes the volume rows of db\. .*with --refresh/);
      assert.equal(change.diff.changes.length, 1);
    });
  });

  describe("the last guard of the volumes", () => {
    const deployed = deployedWith(before, ofCli);
    beforeEach(() => {
      machine.deploy(before);
      machine.add("test-db", { files: { "/data/rows": "" } });
    });

    it("refuses to delete one that the rules have overlooked", async () => {
      replace(lossImpacts, "impactsOf", () => new Map());
      assert.match(guard(await plan({}, { deployed })) ?? "", /would delete the volume test-volume-rows,/);
    });

    const spare = { containers: { db: { image: "postgres:16", volumes: ["rows:/data", "logs:/logs"] } } };
    for (const [overlooked, expected] of [
      ["agent-2 sandboxes", /the volume test-agent-2-work-\w+,/],
      ["db logs", /the volume test-volume-logs,/],
    ] as const)
      it(`refuses if the losses name everything but ${overlooked}`, async () => {
        const large = planOf({ ...spare, agents: [{ count: 3 }] });
        machine.deploy(large);
        machine.add("test-db", { state: "exited", files: { "/data/a": "", "/logs/a": "" } });
        const { impactsOf } = lossImpacts;
        const isSeen = ({ node, volume, what }: Loss): boolean => `${node} ${volume ?? what}` !== overlooked;
        replace(lossImpacts, "impactsOf", (...args) => {
          const all = [...impactsOf(...args)];
          return new Map(all.map(([part, one]) => [part, { ...one, losses: one.losses.filter(isSeen) }]));
        });
        const change = await plan({}, { deployed: deployedWith(large, ofCli) });
        assert.match(
          deletionRefusal(change.after.plan, deletionsOf(change), snapshotOf(large)) ?? "",
          expected,
        );
      });

    it("lets one go that a loss names, or that is empty", async () => {
      assert.equal(guard(await plan({}, { deployed })), undefined);
      machine.add("test-db");
      const change = await plan({}, { deployed });
      assert.deepEqual([dangerIds(change), guard(change)], [[], undefined]);
    });
  });

  describe("an app that was added or changed in Marathon", () => {
    const app = (id: string, more = {}) => ({ id, cmd: "sleep 1", cpus: 0.1, mem: 32, ...more });
    const withShop = (cart: object, ...others: object[]): object => ({
      marathon: "1.8.244",
      apps: [{ id: "/shop", apps: [cart] }, ...others],
    });
    /** Runs the cluster of a plan, with a Marathon that has these apps. */
    async function marathonWith(running: ClusterPlan, ...apps: { id: string }[]): Promise<void> {
      machine.deploy(running);
      await SimulatedMarathon.serving(machine, running, apps);
    }
    const settings = withShop(app("/shop/cart"));
    const shop = planOf(settings);

    const [web, api] = [app("/web"), app("/api")];
    const listing = (...apps: object[]): object => ({ marathon: "1.8.244", apps });
    const [scaled, edited] = [
      { ...web, instances: 2 },
      { ...web, cmd: "sleep 2" },
    ];
    const inGroup = listing({ id: "/shop", apps: [app("/shop/a"), app("/shop/b")] });
    const drifts: [what: string, has: { id: string }[], from: object, to: object, losses: string][] = [
      ["nothing was changed", [web], listing(web), listing(web), ""],
      ["the app was deleted", [], listing(web), listing(web), ""],
      [
        "it was scaled",
        [scaled, api],
        listing(web, api),
        listing(web, api),
        "/web app-scale, /web app-tasks?",
      ],
      ["it was edited", [edited], listing(web), listing(web), "/web app-tasks"],
      [
        "it was edited and scaled",
        [{ ...edited, ...{ instances: 2 } }],
        listing(web),
        listing(web),
        "/web app-scale, /web app-tasks",
      ],
      [
        "one app of a group was edited",
        [app("/shop/a", { cmd: "b" }), app("/shop/b")],
        inGroup,
        inGroup,
        "/shop/a app-tasks, /shop/b app-scale?, /shop/b app-tasks?",
      ],
      ["only the file scales it up", [web, api], listing(web, api), listing(scaled, api), ""],
      ["only the file edits it", [web], listing(web), listing(edited), "/web app-tasks"],
      [
        "both scale it",
        [app("/web", { instances: 3 })],
        listing(web),
        listing(scaled),
        "/web app-tasks?, /web app-scale?",
      ],
      [
        "the file adds an app that exists",
        [web],
        listing(),
        listing(web),
        "/web app-tasks?, /web app-scale?",
      ],
    ];
    for (const [what, has, from, to, expected] of drifts)
      it(`is compared with Marathon by \`up\`, which loses "${expected}" if ${what}`, async () => {
        const running = planOf(from);
        await marathonWith(running, ...has);
        const { diff } = await plan(to, { deployed: deployedWith(running, ofCli) });
        const named = diff.changes
          .flatMap(({ losses }) => losses)
          .map(({ node, what, certainty }) => `${node} ${what}${certainty === "certain" ? "" : "?"}`);
        assert.equal(named.join(", "), expected);
      });

    it("is in Pulumi's warning if a retry sends the group for a missing app", async () => {
      await marathonWith(shop, app("/shop/tmp"));
      const retry = async (isUnfinished: boolean): Promise<string | undefined> =>
        dangerWarning(
          await plan(settings, {
            deployed: deployedWith(shop),
            snapshot: { ...snapshotOf(shop), isUnfinished },
          }),
        );
      assert.match(
        (await retry(true)) ?? "",
        /Remove the app \/shop\/tmp\n +This deletes its definition[^]*data-deleted/,
      );
      assert.equal(await retry(false), undefined);
    });

    it("is in Pulumi's warning if the group is sent for a secret that was edited in Marathon", async () => {
      const cart = app("/shop/cart", { env: { KEY: { secret: { env: "PATH" } } } });
      const deployed = deployedWith(planOf(withShop(cart)));
      const withKey = async (KEY: string | undefined): Promise<string[]> => {
        await marathonWith(deployed.plan!, app("/shop/cart", { env: { KEY } }), app("/shop/tmp"));
        return dangerIds(await plan(withShop(cart, app("/web")), { deployed }));
      };
      assert.deepEqual([await withKey("edited"), await withKey(process.env.PATH)], [["data-deleted"], []]);
    });

    it("stops `up` as soon as a Marathon that was down shows it", async () => {
      machine.deploy(shop);
      const stop = (): unknown => machine.add("test-marathon-1", { state: "exited" });
      stop();
      const change = await plan(settings, { deployed: deployedWith(shop, ofCli) });
      assert.deepEqual(dangerIds(change), []);
      const later = replace(appSteps, "removeAbandonedApps", () => undefined);
      const begin = (...apps: { id: string }[]): Promise<unknown> => {
        stop();
        replace(resume, "resumeNodes", () => marathonWith(shop, app("/shop/cart"), app("/beside"), ...apps));
        const after = { ...change.after, accepted: deletionsOf(change) };
        return beginUpdate(
          { ...change, after },
          { onProgress: () => undefined, isRetry: false, signal: new AbortController().signal },
        );
      };
      await assert.rejects(begin(app("/shop/tmp")), /\/shop\/tmp was not among this update's losses/);
      assert.equal(later.length, 0);
      await begin();
      assert.equal(later.length, 1);
    });
  });
});
