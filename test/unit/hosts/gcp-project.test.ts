import assert from "node:assert/strict";
import { declareMachines } from "../../../components/hosts/declare-machines";
import { checkProject } from "../../../components/hosts/project/check";
import * as credentials from "../../../components/hosts/project/credentials";
import * as google from "../../../core/gcp/google-apis";
import * as history from "../../../core/inventory/resource-history";
import { planGcp } from "../../../core/placement/gcp";
import { replace } from "../../helpers/replace";
import { parseStamp } from "../../../core/gcp/stamp";
import { graphOf } from "../../helpers/resource-graph";
import { withEnv } from "../../helpers/with-env";
import { gcpTarget } from "../gcp-fixtures";
import { useFakeMachine } from "../fake/machine";

describe("declareMachines", () => {
  it("explains how to set a Google Cloud project if none is configured", async () => {
    const ownership = { run: "r", cell: "c", expires: undefined };
    const order = { name: "demo", target: gcpTarget({ project: undefined }), ownership };
    await assert.rejects(
      declareMachines("demo-hosts", order),
      /^PreconditionError: .*gcloud's setting is not used\nwrite project: .*GOOGLE_PROJECT=ID$/,
    );
  });

  it("stamps a temporary cluster's network with the end of its machines, if that is later", async () => {
    using _env = withEnv({ MESOS_MATRIX_GCP_CHECK: "off" });
    const inAnHour = new Date(Date.now() + 3_600_000).toISOString();
    const ownership = { run: "r", cell: "c", expires: inAnHour, owner: "1.1@boot" };
    const graph = await graphOf(async () => {
      await declareMachines("demo-hosts", { name: "demo", target: gcpTarget({ count: 1 }), ownership });
    });
    const { description } = graph.find(({ name }) => name === "network")?.inputs ?? {};
    const { expires = "" } = parseStamp(String(description)) ?? {};
    assert.equal(Math.round((Date.parse(expires) - Date.now()) / 3_600_000), 8);
  });
});

describe("the check of a Google Cloud project", () => {
  useFakeMachine();
  let quotas: { regional?: Record<string, number>; global?: Record<string, number> };
  let policies: Record<string, object>;
  let withheld: string[];
  let existing: number;

  /** Checks three machines, and lists the quotas, policies and roles for which they are refused. */
  async function obstacles(change: Parameters<typeof gcpTarget>[0] = {}): Promise<string[]> {
    const target = gcpTarget({ count: 3, ...change });
    const ownership = { run: "r", cell: "c", expires: undefined };
    const refusal = await checkProject(planGcp("dev", target, [], ownership), target).then(() => "", String);
    assert.match(refusal, /^$|^PreconditionError/);
    return refusal.match(/(?<=has a |organisation policy |the role )\S+/g) ?? [];
  }

  beforeEach(() => {
    quotas = {};
    policies = {};
    withheld = [];
    existing = 0;
    replace(credentials, "providerCredentials", () => Promise.resolve({ accessToken: "t", project: "p" }));
    replace(history, "existingCount", () => Promise.resolve(existing));
    const compute = (path: string): Promise<object> => {
      const limits = Object.entries((path === "" ? quotas.global : quotas.regional) ?? {});
      const listed = limits.map(([metric, limit]) => ({ metric, limit, usage: 2 }));
      return Promise.resolve({ guestCpus: 2, quotas: listed });
    };
    const resourceManager = (_: string, { permissions = [] as string[], constraint = "" }): Promise<object> =>
      Promise.resolve({
        permissions: permissions.filter((name) => !withheld.includes(name)),
        ...policies[constraint],
      });
    const apis = { iam: () => Promise.resolve({}), compute, resourceManager };
    replace(google, "googleApis", (project) => ({ project, ...apis }) as google.GoogleApis);
  });

  for (const [title, change, regional, expected] of [
    ["accepts machines that just reach a quota", {}, { CPUS: 8, SSD_TOTAL_GB: 92 }, []],
    ["counts an address for each machine", {}, { IN_USE_ADDRESSES: 4 }, ["IN_USE_ADDRESSES"]],
    ["counts only their kind of disk", {}, { SSD_TOTAL_GB: 91, DISKS_TOTAL_GB: 2 }, ["SSD_TOTAL_GB"]],
    ["counts a family's CPUs", { machineType: "n2-standard-2" }, { CPUS: 2, N2_CPUS: 2 }, ["N2_CPUS"]],
    ["counts spot CPUs as usual ones", { spot: true }, { CPUS: 2, PREEMPTIBLE_CPUS: 0 }, ["CPUS"]],
    ["prefers a quota for spot CPUs", { spot: true }, { CPUS: 2, PREEMPTIBLE_CPUS: 8 }, []],
  ] as const)
    it(title, async () => {
      quotas = { regional };
      assert.deepEqual(await obstacles(change), expected);
    });

  it("counts only what is still to be created, also against the project's quotas", async () => {
    quotas = { regional: { INSTANCES: 4 }, global: { NETWORKS: 2, IN_USE_ADDRESSES: 0 } };
    assert.deepEqual(await obstacles(), ["INSTANCES", "NETWORKS"]);
    existing = 1;
    assert.deepEqual(await obstacles(), []);
  });

  it("refuses a policy that allows external addresses only for other machines", async () => {
    const allowing = (...names: string[]): Promise<string[]> => {
      const allowedValues = names.map((name) => `projects/p/zones/z/instances/${name}`);
      policies = { "constraints/compute.vmExternalIpAccess": { listPolicy: { allowedValues } } };
      return obstacles();
    };
    assert.deepEqual(await allowing("bastion"), ["compute.vmExternalIpAccess"]);
    assert.deepEqual([await allowing("bastion", "mesos-dev-0a1b2c-h1"), await allowing()], [[], []]);
  });

  it("refuses a policy that requires Shielded VMs only for images without Secure Boot", async () => {
    policies = { "constraints/compute.requireShieldedVm": { booleanPolicy: { enforced: true } } };
    assert.deepEqual(await obstacles({ image: "debian-cloud/debian-12" }), []);
    assert.deepEqual(await obstacles({ image: "my-project/my-image" }), ["compute.requireShieldedVm"]);
  });

  it("names a missing role, unless it is turned off or nothing is to be created", async () => {
    withheld = ["compute.instances.create"];
    assert.deepEqual(await obstacles(), ["roles/compute.admin"]);
    {
      using _ = withEnv({ MESOS_MATRIX_GCP_CHECK: "off" });
      assert.deepEqual(await obstacles(), []);
    }
    existing = 3;
    assert.deepEqual(await obstacles(), []);
  });
});
