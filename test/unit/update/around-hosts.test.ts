// The steps before Pulumi on a cluster that has several hosts. The nodes' answers, and the calls to them, are replaced.
import assert from "node:assert/strict";
import * as wait from "../../../core/base/wait";
import { beginUpdate, repairCluster } from "../../../core/change/apply";
import * as resume from "../../../core/change/resume";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { sshHostsOf } from "../../../core/model/host-moves";
import { LABEL } from "../../../core/model/labels";
import { hostId } from "../../../core/model/logical-names";
import * as ask from "../../../core/observation/ask";
import * as observation from "../../../core/observation/observe";
import * as judge from "../../../core/readiness/judge";
import * as goneAgents from "../../../core/readiness/rollout/gone-agents";
import * as members from "../../../core/readiness/rollout/zookeeper-members";
import { diffWithStack } from "../../../core/update/assessment";
import { replace } from "../../helpers/replace";
import { imageOf, ImageStores } from "../fake/images";
import { useFakeMachine } from "../fake/machine";
import { planAfter, planOf, specOf } from "../plan/edits";
import { deployedWith, onHosts, ownership } from "../plan/requests";

describe("on a cluster of three hosts,", () => {
  const machine = useFakeMachine("test");
  const three = onHosts(1, 2, 3);
  const plan = planOf(three);
  const before = deployedWith(plan, { hosts: sshHostsOf(plan).map(hostId) });
  const options = { isRetry: false, signal: new AbortController().signal, onProgress: (): void => undefined };

  function changeTo(settings: object): ClusterChange {
    const ownIds = { identities: [plan.labels[LABEL.run]] };
    const after = { spec: specOf(settings), ownership, plan: planAfter(plan, settings) };
    return { before, after, ownIds, diff: diffWithStack(before, after) } as unknown as ClusterChange;
  }

  /** Returns the steps that were taken, and the error, if any. */
  async function begin(settings: object, down: string): Promise<string> {
    machine.deploy(plan);
    const note = (step: string): undefined => void machine.changes.push(step);
    replace(observation, "observe", ({ nodes }) =>
      nodes.map((node) => ({ node, healthy: node.key !== down })),
    );
    replace(judge, "isVoting", ({ healthy }) => healthy);
    replace(members, "isServing", ({ healthy }) => healthy);
    replace(members, "findVeteran", () => Promise.resolve(undefined));
    replace(ask, "findLeader", () => undefined);
    replace(wait, "waitFor", async (read) => ({ value: (await read()).value }));
    // The leader is master-2 until it restarts, and then the first master that is up.
    replace(judge, "judge", () => {
      const next = down === "master-1" ? "master-2" : "master-1";
      const key = machine.changes.includes("h2: docker restart -t 1 test-master-2") ? next : "master-2";
      return { missing: [], leader: { key } };
    });
    replace(members, "dropMembers", () => note("mend"));
    replace(resume, "resumeNodes", () => undefined);
    replace(goneAgents, "markAgentsGone", (_, { addresses, ids = [] }) =>
      note(`gone [${[...new Set(addresses), ...ids].join()}]`),
    );
    machine.on(/^h3: docker run .*readlink/, { stdout: "/work/meta/slaves/a-S3\n" });
    const failure = await beginUpdate(changeTo(settings), options).then(() => [], String);
    return [machine.changes.filter((step) => !/docker (run|exec|volume)/.test(step)), failure]
      .flat()
      .join(", ");
  }

  const oneMaster = { ...three, masters: { count: 1 } };
  const fiveServers = { ...three, zookeeper: { count: 5, image: "apache", version: "3.5" } };
  for (const [what, settings, down, expected] of [
    [
      "a host leaves with its agent first, whose id is marked as gone once the ensemble is whole",
      onHosts(1, 2, 4),
      "",
      /^h3: docker stop test-agent-3, h3: docker stop test-\w+-3 test-\w+-3, mend, gone \[192\.0\.2\.3:5051,a-S3\]$/,
    ],
    [
      "no host leaves while another's master cannot vote",
      onHosts(1, 2, 4),
      "master-2",
      /^\w+: nothing changed: master-2 cannot vote/,
    ],
    [
      "no host leaves while another's server cannot",
      onHosts(1, 2, 4),
      "zookeeper-1",
      /^\w+: nothing changed: zookeeper-1 cannot vote/,
    ],
    [
      "a host leaves although its own master is down",
      onHosts(1, 2, 4),
      "master-3",
      /docker stop test-agent-3/,
    ],
    [
      "masters hand over before they are removed, the leader last",
      oneMaster,
      "",
      /^h3: docker restart -t 1 test-master-3, h2: docker restart -t 1 test-master-2, .*h2: docker stop -t 10 test-master-2/,
    ],
    [
      "they stay if no other takes over",
      oneMaster,
      "master-1",
      /^(h\d: docker restart [^,]*, )+\w+: nothing changed: none of the remaining masters/,
    ],
    [
      "no server joins while one is down",
      fiveServers,
      "zookeeper-2",
      /^\w+: nothing changed: zookeeper-2 is down/,
    ],
    ["servers join although a master is down", fiveServers, "master-2", /^mend, gone \[\]$/],
  ] as const)
    it(what, async () => assert.match(await begin(settings, down), expected));

  it("a host gets the images that it has lost, from another host if this machine lacks them", async () => {
    const stores = new ImageStores(machine);
    const all = plan.containers.map(({ image: Id }) => imageOf(Id, [], { Id }));
    const lost = plan.containers.find(({ role }) => role === "zookeeper")!.image;
    for (const local of [all, []]) {
      stores.images = { local, h1: all, h2: all.filter(({ Id }) => Id !== lost), h3: all };
      await repairCluster(changeTo(three), options);
    }
    assert.deepEqual(stores.transfers, [`local > h2: ${lost}`, `h1 > h2: ${lost}`]);
  });
});
