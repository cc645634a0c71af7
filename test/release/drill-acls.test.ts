import assert from "node:assert/strict";
import { deployedPlan } from "../../core/inventory/deployed";
import { serviceAddress } from "../../core/model/service-addresses";
import { queryLeader } from "../../core/observation/ask";
import { bringUp } from "../helpers/drills/scenes";
import { until } from "../helpers/until";
import { cli, patient, start, succeeds, uniqueName } from "../helpers/harness";
import { SteadyFramework } from "../helpers/steady-framework";

const hiding = (user: string): object[] => [{ principals: { type: "NONE" }, users: { values: [user] } }];
const masterAcls = { view_frameworks: hiding("no-framework"), view_tasks: hiding("no-task") };
const agentAcls = { view_executors: hiding("no-executor") };

for (const version of ["1.11.0", "1.4.3"])
  describe(`a drill on Mesos ${version} with ACLs that hide some users${version === "1.11.0" ? "" : " @soak"}`, function () {
    this.timeout(600_000);
    const name = uniqueName("acls");
    const drill = ["drill", name, "agent-restarts"];
    let masters: string[] = [];
    const subscribe = (user: string, tasks: number): SteadyFramework =>
      new SteadyFramework(masters, tasks, tasks, false, undefined, user);
    const metric = async (key: string): Promise<number | undefined> => {
      const { readiness } = await deployedPlan(name);
      return ((await queryLeader(readiness, "/metrics/snapshot")) as Record<string, number>)[`master/${key}`];
    };

    /** Asserts that the drill exits with 3, and that the master never lost its agent. */
    async function assertRefused(when: string, message: RegExp): Promise<void> {
      const before = await metric("messages_reregister_slave");
      const { code, stdout, stderr } = await cli([...drill, "--when", when]);
      assert.equal(code, 3, stdout + stderr);
      assert.match(stderr, message);
      assert.doesNotMatch(stderr, /is killed/);
      assert.deepEqual(
        [await metric("slaves_connected"), await metric("messages_reregister_slave")],
        [1, before],
      );
    }

    before(async () => {
      await bringUp(name, {
        mesos: { version, image: "apache" },
        timings: "fast",
        masters: { flags: { ...patient, acls: JSON.stringify(masterAcls) } },
        agents: [{ resources: "cpus:1;mem:256", flags: { acls: JSON.stringify(agentAcls) } }],
      });
      const { containers } = await deployedPlan(name);
      masters = containers.filter(({ role }) => role === "master").map(serviceAddress);
    });
    afterEach(() =>
      until("the frameworks are gone", async () => (await metric("frameworks_connected")) === 0 || undefined),
    );
    after(() => cli(["down", name]));

    it("passes a framework that the ACLs show", async () => {
      await using _ = subscribe("root", 1);
      const stdout = await succeeds(cli(drill));
      assert.match(stdout, /hasty stayed subscribed/);
    });

    it("gives no result if a hidden framework subscribes after the fault", async () => {
      const running = start(["bin/mesos-matrix", ...drill, "--when", "now"]);
      await running.sees(/is killed/);
      await using _ = subscribe("no-framework", 0);
      const { code, stdout, stderr } = await running.ended;
      assert.deepEqual([code, stdout], [3, ""], stderr);
      assert.match(stderr, /view_frameworks/);
    });

    it("is refused if one of two frameworks is hidden", async () => {
      await using shown = subscribe("root", 0);
      await using hidden = subscribe("no-framework", 0);
      await until("both subscribe", () => shown.subscribedTo && hidden.subscribedTo);
      await assertRefused("now", /master-1 hide 1 framework [^]* view_frameworks/);
    });

    it("stops waiting for a task that is hidden", async () => {
      await using _ = subscribe("no-task", 1);
      await assertRefused("task", /master-1 hide 1 running task [^]* first in view_tasks/);
    });

    it("is refused if only the agent hides a task", async () => {
      await using _ = subscribe("no-executor", 1);
      await assertRefused("task", /agent-1 hide 1 running task [^]* view_executors/);
    });
  });
