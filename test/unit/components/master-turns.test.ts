import assert from "node:assert/strict";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { masterTurns } from "../../../components/nodes/master-turns";
import * as observation from "../../../core/observation/observe";
import * as judge from "../../../core/readiness/judge";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, planInputs } from "../fixtures";

describe("masters that are replaced one at a time", () => {
  useFakeMachine("test");
  const keys = ["master-1", "master-2", "master-3"];
  const spec = clusterSpec({ masters: { ...clusterSpec().masters, count: 3 }, readyTimeout: 0 });
  const prepared = { ...preparedCluster(spec, planInputs()), mastersInTurn: keys };

  for (const [what, down, broken, expected] of [
    ["leave the leader for last", "", "", /^master-2, master-3, master-1$/],
    ["begin with one that is down", "master-3", "", /^master-3, master-2, master-1$/],
    [
      "stay if one does not come back",
      "",
      "master-2",
      /^master-2, .*master-2 is not ready .* master-3 was not replaced/,
    ],
  ] as const)
    it(what, async () => {
      const steps: string[] = [];
      const away = new Set<string>([down]);
      replace(observation, "observe", ({ nodes }) =>
        nodes.map((node) => ({ node, healthy: !away.has(node.key) })),
      );
      replace(judge, "isVoting", ({ healthy }) => healthy);
      replace(judge, "judge", () => ({ leader: { key: "master-1" } }));
      const turn = masterTurns(prepared, ({ message }) => steps.push(message))!;
      /** Pulumi knows a container's id once it has replaced it. */
      async function replaceInTurn(key: string): Promise<string> {
        await turn(key, (other) => pulumi.output(ids[keys.indexOf(other)]!.promise));
        steps.push(key);
        away.add(key);
        await nextTurn();
        if (key !== broken) away.delete(key);
        return key;
      }
      const ids = keys.map(() => Promise.withResolvers<string>());
      const all = Promise.all(keys.map(async (key, i) => ids[i]!.resolve(await replaceInTurn(key))));
      assert.equal(
        await all.then(
          () => true,
          () => false,
        ),
        broken === "",
      );
      assert.match(steps.join(", "), expected);
    });
});
