import assert from "node:assert/strict";
import { ignoredSettings } from "../../../components/ignored-settings";
import { differences } from "../../../core/model/differences";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { logSettings } from "../../../core/model/log-rotation";
import { buildNotes } from "../../../core/change/notes";
import { preparedCluster } from "../../helpers/prepared-cluster";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";

const specWith = (logging: string): ReturnType<typeof cluster> =>
  cluster(clusterFile(`mesos: "1.11.0"\ncontainers: { app: { image: x, logging: ${logging} } }`));
const planWith = (logging: string, deployed?: ClusterPlan): ClusterPlan =>
  preparedCluster(specWith(logging), unresolvedInputs(specWith(logging)), deployed).plan;
const app = ({ containers }: ClusterPlan): ContainerPlan => containers.find(({ key }) => key === "app")!;
const limited = "{ options: { max-size: 10m, max-file: 3 } }";

/** Whether our preview, and whether Pulumi, would replace the service. */
function replaces(before: ClusterPlan, after: ClusterPlan): boolean[] {
  const [old, now] = [before, after].map((plan) => JSON.stringify(ignoredSettings(app(plan), false).labels));
  return [differences(app(before), app(after)).length > 0, old !== now];
}

describe("the log of a container", () => {
  const file = (logOpts: object): object => ({ logDriver: "json-file", logOpts });
  for (const [logging, engine, expected] of [
    ["{}", { logDriver: "json-file" }, file({ "max-size": "20m", "max-file": "5" })],
    ["{}", { logDriver: "journald" }, {}],
    ["{}", { onPodman: true }, { logOpts: { "max-size": "1g" } }],
    [limited, { logDriver: "journald" }, file({ "max-size": "10m", "max-file": "3" })],
    [limited, { onPodman: true }, file({ "max-size": "30m" })],
    ["{ options: { max-size: 1k } }", {}, file({ "max-size": "1k", "max-file": "1", compress: "false" })],
  ] as const)
    it(`with logging: ${logging} on ${JSON.stringify(engine)} gets ${JSON.stringify(expected)}`, () => {
      assert.deepEqual(logSettings(app(planWith(logging)), engine), expected);
    });

  it("names the parts of logging that have no effect", () => {
    assert.deepEqual(buildNotes(specWith(limited)), []);
    assert.deepEqual(buildNotes(specWith("{ driver: local, options: { max-size: 1m, max-file: 0 } }")), [
      "containers: ignored: logging.driver (app), logging.options.max-file (app)",
    ]);
  });

  it("replaces a service when its limits are added or removed", () => {
    const without = planWith("{}");
    const withLimits = planWith(limited);
    assert.deepEqual(replaces(without, planWith(limited, without)), [true, true]);
    assert.deepEqual(replaces(withLimits, planWith("{}", withLimits)), [true, true]);
  });

  it("keeps a service whose release ignored its limits, until they change", () => {
    const plan = planWith(limited);
    const released = {
      ...plan,
      containers: plan.containers.map((one) => {
        const { logging: _, ...rest } = one;
        return rest;
      }),
    };
    const kept = planWith(limited, planWith(limited, released));
    assert.deepEqual(replaces(released, kept), [false, false]);
    assert.deepEqual(logSettings(app(kept), {}), logSettings(app(plan), {}));
    assert.deepEqual(replaces(kept, planWith("{ options: { max-size: 1m } }", kept)), [true, true]);
  });
});
