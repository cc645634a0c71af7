// Whole cells on the fake machine: what Mesos and the engine show after a test decides whether its exit code counts.
import assert from "node:assert/strict";
import * as earlier from "../../../automation/drills/earlier";
import { standingOf } from "../../../automation/report/summary";
import * as testCopies from "../../../automation/runs/test/test-copies";
import * as copying from "../../../core/images/copies/cluster-copy";
import { takeSnapshot } from "../../../core/images/copies/snapshot";
import * as watching from "../../../core/images/copies/watch";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { lenient } from "./attempt-facts";
import { prepared } from "./cell-scene";
import { type Scene, useWholeCell } from "./whole-cell";
import { withAll } from "../plan/edits";

const simple = prepared("");
const withMarathon = prepared('marathon: { version: "1.7.216", image: simulator }');
const withScheduler = prepared("containers: { scheduler: { image: x } }");

describe("a cell", () => {
  const machine = useFakeMachine();
  const cell = useWholeCell({ hasMachine: true });
  const nodeOf = (key: string) => machine.engines.local!.find(({ name }) => name.endsWith(key))!;
  const logs = (key: string, line: string) => (): void => void (nodeOf(key).log = ["started", line]);
  let calls: { launch_tasks: number; kill_task: number; register_framework: number };

  /** Returns the cell's standing with `untested: warn`, and its reason. */
  async function judged({ cluster = simple, job, ...scene }: Scene): Promise<string> {
    const { plan } = cluster;
    calls = { launch_tasks: 3, kill_task: 2, register_framework: 1 };
    const metrics = () => ({
      ...Object.fromEntries(Object.entries(calls).map(([name, count]) => [`master/messages_${name}`, count])),
      "master/uptime_secs": 600,
      "master/frameworks_active": 2,
    });
    replace(earlier, "recordEarlier", () => ({ [Symbol.dispose]: () => undefined }));
    machine.deploy(plan);
    machine.dockerInfo = { SystemTime: "2026-01-31T12:00:00Z" };
    for (const node of plan.readiness.nodes.filter(({ role }) => role === "master"))
      await machine.serve(node, (url) => (url === "/metrics/snapshot" ? metrics() : {}));
    const outcome = await cell.run({ ...scene, cluster, job: { policy: lenient, ...job } });
    return `${standingOf(outcome.judged)}: ${outcome.judged.reason}`;
  }

  function table(rows: Record<string, readonly [Scene, RegExp]>, usual: () => Scene | Promise<Scene>): void {
    for (const [title, [scene, expected]] of Object.entries(rows))
      it(title, async () => assert.match(await judged({ ...(await usual()), ...scene }), expected));
  }

  describe("whose requests could not be captured", () => {
    const captured = (reach: object): Scene => ({ recording: { reach: () => Promise.resolve(reach) } });
    const unseen = captured({ seen: false, gap: "no capture" });
    const subscribes = () => calls.register_framework++;
    const request = `I0108 9 http.cpp:1436] HTTP GET for /state from ${simple.plan.network!.gateway}:40112`;
    const noTrace = /^unverified: .*\nno capture\nMesos shows no trace of it/;
    const launches = () => calls.launch_tasks++;
    const withoutLogs = () => machine.fail(/docker logs/, "no logs");
    table(
      {
        "passes if a master has logged a request": [{ during: logs("master-1", request) }, /^passed/],
        "passes if an agent has": [{ during: logs("agent-1", request) }, /^passed/],
        "is unverified if no node has": [{ during: logs("master-1", "a line") }, noTrace],
        "is unverified if the logs cannot be read": [{ during: withoutLogs }, noTrace],
        "passes if Marathon has launched a task": [{ cluster: withMarathon, during: launches }, /^passed/],
        "passes if it has killed one": [
          { cluster: withMarathon, during: () => calls.kill_task++ },
          /^passed/,
        ],
        "is unverified if it has done so only before the test": [{ cluster: withMarathon }, noTrace],
        "passes if Mesos has a new framework": [{ during: subscribes }, /^passed/],
        "is unverified if that may be a container's": [
          { cluster: withScheduler, during: subscribes },
          noTrace,
        ],
        "passes if that container has launched a task": [
          { cluster: withScheduler, during: () => [subscribes(), launches()] },
          /^passed/,
        ],
        "is untested if the capture did work, whatever the logs say": [
          { ...captured({ seen: false }), during: logs("master-1", request) },
          /^untested/,
        ],
      },
      () => unseen,
    );

    it("reads only what was logged since its command began, by the engine's clock", async () => {
      let since = "";
      machine.on(/docker logs/, ({ args }) => void (since = args[args.indexOf("--since") + 1]!));
      const start = performance.now();
      await judged(unseen);
      const age = Date.parse(machine.dockerInfo.SystemTime!) - Date.parse(since);
      assert.ok(age >= 0 && age <= performance.now() - start + 1, since);
    });
  });

  describe("on another machine", () => {
    const unpulled = logs("agent-1", "Failed to run 'docker pull job:dev': not found");
    table(
      {
        "passes if its tasks ran no other image": [{}, /^passed/],
        "does not count a failure if its tasks lacked this machine's image": [
          { code: 1, during: unpulled },
          /^failed: .*\nDocker tasks could not get this machine's job:dev/,
        ],
        "passes without that image if the test does": [{ during: unpulled }, /^passed/],
        "is unverified if its tasks cannot be inspected": [
          { during: () => machine.fail(/docker volume ls/, "busy") },
          /^unverified: could not check the images/,
        ],
      },
      () => ({ job: { taskImages: [{ tag: "job:dev", content: "new", digests: [] }] } }),
    );
  });

  describe("with a copy of a mounted folder", () => {
    let use: Partial<watching.CopyUse> | Error;
    const seen = { read: new Set(["a.yaml"]), listed: new Set<string>() };
    const edit = () => machine.file("conf/a.yaml", "new");
    const hostMounts = Object.entries({ "/copy": "/app", "/key": "/app/keys/key", "/srv": "/srv" }).map(
      ([source, path]) => ({ source, path }),
    );
    const mounts = ["/app/rows", "/srv/other"].map((path) => ({ volume: "v", path }));
    const withMounts = { ...simple, plan: withAll(simple.plan, "agent", { hostMounts, mounts }) };
    const withCopy = async (test: object = {}): Promise<Scene> => {
      const top = machine.at("conf");
      machine.file("conf/a.yaml", "old");
      using snapshot = await takeSnapshot(top, [], undefined);
      const sent = { top, manifest: [...snapshot.manifest] };
      use = {};
      replace(copying, "fillCopy", () => undefined);
      replace(testCopies, "fetchResults", () => undefined);
      replace(watching, "watchCopy", () => () => {
        return use instanceof Error
          ? Promise.reject(use)
          : Promise.resolve({ seen, written: [], changedFolders: [], deleted: [], ...use });
      });
      return { job: { copies: [{ top, sent, path: "/copy" }] }, test };
    };
    table(
      {
        "passes if both stay the same": [{}, /^passed/],
        "is unverified if the test changes the original": [{ during: edit }, /^unverified: conf\/a\.yaml ch/],
        "is unverified if the cluster writes to the copy": [
          { during: () => (use = { written: ["done"] }) },
          /^unverified: the cluster wrote to conf\/done /,
        ],
        "passes if Docker has only created the mount points of a container there": [
          {
            cluster: withMounts,
            during: () => (use = { written: ["keys/key"], changedFolders: ["keys", "rows"] }),
          },
          /^passed/,
        ],
        "is unverified if those are another folder's": [
          { cluster: withMounts, during: () => (use = { changedFolders: ["other"] }) },
          /^unverified: the cluster wrote to conf\/other /,
        ],
        "passes if the cluster has only written a JUnit file of the test": [
          {
            test: { junit: "conf/*.xml", parallel: false },
            during: () => (use = { written: ["result.xml"] }),
          },
          /^passed/,
        ],
        "does not count a failure if the copy lacked a new file": [
          { code: 1, during: () => machine.file("conf/b.yaml", "") },
          /^failed: .*\nconf\/b\.yaml changed/,
        ],
        "is unverified if the copy could not be watched": [
          { during: () => (use = new Error("gone")) },
          /^unverified: could not compare .*\n.*gone/,
        ],
      },
      withCopy,
    );

    for (const test of [{ image: "node" }, { service: { name: "it" } }])
      it(`passes whatever happens to the original if test.${Object.keys(test)[0]} shares the copy`, async () =>
        assert.match(await judged({ ...(await withCopy(test)), during: edit }), /^passed/));
  });
});
