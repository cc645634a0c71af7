import assert from "node:assert/strict";
import { removeImage, unusedImages } from "../../../core/images/unused-images";
import { LABEL } from "../../../core/model/labels";
import type { ClusterPlan } from "../../../core/model/plan";
import { recordProgramPlan } from "../../../core/records/program-record";
import { json, lines } from "../fake/docker";
import { imageOf } from "../fake/images";
import { useFakeMachine } from "../fake/machine";
import * as c from "../state/fixtures";

describe("the images that gc --images removes", () => {
  const machine = useFakeMachine();
  /** Each letter is a layer of one byte. */
  const image = (layers: string, ...tags: string[]) =>
    imageOf(layers, tags, { RootFS: { Layers: layers.split("") } });
  const all = [
    image("d", "mesos-matrix/debian:bookworm"),
    image("dae", "mesos-matrix/node:1"),
    image("da", "mesos-matrix/apache:1", "mesos-matrix/apache:2"),
    image("dr", "mesos-matrix/relay:1"),
    image("dt", "mesos-matrix/task:1"),
    image("u", "my/app:1"),
    image("v", "mesos-matrix/build:1", "my/copy:1"),
    image("w"),
  ];
  beforeEach(() => {
    machine.on(/image ls/, lines(all.map(({ Id }) => Id)));
    machine.on(/image inspect/, json(all));
    machine.on(/image history/, ({ args }) => {
      const layers = args.at(-1)!.slice("sha256:".length).split("").reverse();
      return lines(layers.map((CreatedBy) => JSON.stringify({ CreatedBy, Size: "1" })));
    });
  });

  const needing = (plan: ClusterPlan): ClusterPlan => ({
    ...plan,
    containers: plan.containers.map((one) => ({ ...one, image: "sha256:dae" })),
  });
  const [local, onHosts] = [needing(c.planOf()), needing(c.planOf({}, c.onHostsSpec()))];
  const runs = (cluster: string): unknown => machine.add("a-node", { labels: { [LABEL.cluster]: cluster } });
  const ofContainer = json([
    {
      Id: "a",
      Name: "/a",
      Created: c.past,
      Image: "sha256:dae",
      State: {},
      Config: { Labels: {} },
      NetworkSettings: {},
    },
  ]);

  for (const [what, setUp, expected, kinds] of [
    ["are ours alone, each before its base, and never Debian", () => undefined, "node task relay apache"],
    ["are of the kinds that the user names", () => undefined, "task", ["task", "apache"]],
    [
      "exclude what a container runs, with its base",
      () => {
        runs("");
        machine.on(/container inspect/, ofContainer);
      },
      "task relay",
    ],
    ["exclude what a cluster's plan names", () => machine.record(c.recordOf(onHosts)), "task relay"],
    ["exclude what a program's cluster on hosts needs", () => recordProgramPlan(onHosts), "task relay"],
    [
      "exclude what its local one needs, and the relay",
      () => {
        recordProgramPlan(local);
        runs("c");
      },
      "task",
    ],
    [
      "include what a program's destroyed cluster needed",
      () => recordProgramPlan(local),
      "node task relay apache",
    ],
    ["exclude the task image while another stack's cluster runs", () => runs("theirs"), "node apache"],
  ] as const)
    it(what, async () => {
      setUp();
      const found = await unusedImages(kinds);
      assert.equal(found.map(({ kind }) => kind).join(" "), expected);
      assert.ok(found.every(({ bytes }) => bytes === 1));
    });

  it("lose each of their names, without force", async () => {
    await removeImage((await unusedImages()).at(-1)!);
    assert.deepEqual(
      machine.changes.filter((call) => !call.includes("history")),
      [2, 1].map((tag) => `docker image rm mesos-matrix/apache:${tag}`),
    );
  });
});
