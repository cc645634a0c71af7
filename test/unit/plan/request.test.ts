import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { requestRefusal } from "../../../core/update/request";
import { planOf, withAll } from "./edits";
import { deployedWith, onHosts, ownership, requestOf } from "./requests";

describe("the request for a cluster", () => {
  const plan = planOf({});
  const wanted = { ...ownership, id: "0000aaaa", creator: "me" };
  const known = { identity: { id: "0000bbbb", creator: "jane" }, ownIds: { identities: ["0000bbbb"] } };
  const inStack = { identity: { id: "0000cccc" }, ownIds: { identities: ["0000cccc"] } };
  const earlier = { identity: {}, ownIds: { identities: ["stack-dev"], dockerIds: ["c1"] } };

  const withDb = planOf({ containers: { db: { image: "postgres:16" } } });
  for (const [title, deployed, isImplied, hasNames] of [
    ["a new cluster gets the names of the Compose services that its nodes replace", undefined, true, true],
    ["a running one with the user's containers stays without them", withDb, true, false],
    ["it gets them once the user writes the roles", withDb, false, true],
    ["it keeps them if it has them", withAll(withDb, "master", { aliases: ["mesos"] }), true, true],
    ["it gets them with its first container", plan, true, true],
  ] as const)
    it(title, () => {
      const nodeNames = [{ role: "masters", names: ["mesos"], replicas: 1, isImplied }] as const;
      const { spec } = requestOf({}, { deployed: deployed && deployedWith(deployed) }, { nodeNames });
      assert.equal("nodeNames" in spec, hasNames);
    });

  const identities = [
    ["a new cluster gets the caller's identity", {}, "0000aaaa", ["0000aaaa"]],
    [
      "an existing cluster keeps its identity",
      { deployed: deployedWith(plan, known) },
      "0000bbbb",
      ["0000bbbb"],
    ],
    [
      "a program's stack knows it best",
      { deployed: deployedWith(plan, known), stored: inStack },
      "0000cccc",
      ["0000cccc"],
    ],
    ["a cluster of an earlier release gets no id", { stored: earlier }, undefined, ["stack-dev", "planned"]],
  ] as const;
  for (const [title, options, id, proven] of identities)
    it(title, () => {
      const request = requestOf({}, { ...options, ownership: wanted });
      assert.deepEqual([request.ownership.id, request.ownIds.identities], [id, proven]);
    });

  it("counts a cluster as running only while some of its resources exist", () => {
    const deployed = deployedWith(plan);
    assert.equal(requestOf({}, { deployed }).running, deployed);
    assert.equal(requestOf({}, { deployed: { ...deployed, ownership: undefined } }).running, undefined);
  });

  it("keeps the hosts in their deployed order", () => {
    const { target } = requestOf(onHosts(3, 1, 2), { deployed: deployedWith(planOf(onHosts(1, 2, 3))) }).spec;
    const addresses = target.kind === "ssh" ? target.hosts.map(({ login }) => login.address) : [];
    assert.deepEqual(addresses, ["192.0.2.1", "192.0.2.2", "192.0.2.3"]);
  });

  const moved = { zookeeper: { path: "/other" } };
  const withOwnMaster = deployedWith(planOf({ containers: { boss: { image: "mesos" } } }));
  const recognising = {
    composeReview: { recognised: { masters: ["boss"] } },
  } as unknown as Partial<ClusterSpec>;
  const refusals = [
    ["the same settings", requestOf({}, { deployed: deployedWith(plan) }), undefined],
    ["a new cluster's ZooKeeper path", requestOf(moved), undefined],
    [
      "another path after all resources are gone",
      requestOf(moved, { deployed: deployedWith(plan, { ownership: undefined }) }),
      undefined,
    ],
    [
      "another path of a running cluster",
      requestOf(moved, { deployed: deployedWith(plan) }),
      "zookeeper.path of test cannot change",
    ],
    [
      "another path in a preview",
      requestOf(moved, { deployed: deployedWith(plan), reportOnly: true }),
      "zookeeper.path of test cannot change",
    ],
    [
      "replacing a Compose file's own Mesos",
      requestOf({}, { deployed: withOwnMaster }, recognising),
      "nothing changed: test runs its Compose file's own Mesos (boss)",
    ],
    [
      "a preview of that",
      requestOf({}, { deployed: withOwnMaster, reportOnly: true }, recognising),
      undefined,
    ],
    [
      "a Compose file's Mesos that never ran",
      requestOf({}, { deployed: deployedWith(plan) }, recognising),
      undefined,
    ],
  ] as const;
  for (const [title, request, start] of refusals)
    it(`${start === undefined ? "allows" : "refuses"} ${title}`, () => {
      assert.equal(requestRefusal(request)?.slice(0, start?.length), start);
    });
});
