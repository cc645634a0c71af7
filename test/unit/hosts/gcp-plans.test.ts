import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import * as path from "node:path";
import { googleRefusalsIn, refusalOfUpdate } from "../../../core/gcp/refusals";
import { asUser, script } from "../../../core/hosts/script";
import { hostSetups } from "../../../core/placement/host-setups";
import { billingNote, nameOn, planGcp } from "../../../core/placement/gcp";
import { machinePools } from "../../../core/placement/needs";
import { root, Scratch } from "../../helpers/harness";
import { finish } from "../../lab/run";
import { agentGroup, clusterSpec } from "../fixtures";
import { gcpTarget } from "../gcp-fixtures";

const plain = clusterSpec({ target: gcpTarget({ count: 3 }) });
const isolating = clusterSpec({
  target: gcpTarget({ count: 1 }),
  agents: [agentGroup({ flags: { isolation: "cgroups/cpu" } })],
});

describe("Google Cloud resource naming", () => {
  const plan = planGcp("x".repeat(40), gcpTarget({ count: 100 }), [], {
    run: "r",
    cell: "c",
    expires: undefined,
  });
  const planned = [
    plan.account,
    plan.subnetwork.name,
    ...[...plan.firewalls, ...plan.machines].map(({ name }) => name),
  ];

  it("keeps the existing names if the stack's network name has no suffix", () => {
    assert.deepEqual(
      planned.map((name) => nameOn(plan.network, plan, name)),
      planned,
    );
    // This is the service account name that release 0.2.0 (24683eb) generated.
    assert.equal(
      planGcp("dev", gcpTarget(), [], { run: "r", cell: "c", expires: undefined }).account,
      "mesos-ef260e9aa3c673af",
    );
  });

  it("keeps names within Google's length limits after adding a suffix", () => {
    for (const name of planned) {
      const actual = nameOn(`${plan.network}-0a1b2c`, plan, name);
      assert.ok(actual !== name && actual.length <= (name === plan.account ? 30 : 63), actual);
    }
  });
});

describe("cgroup v1 on Google Cloud machines", () => {
  it("is enabled on all shared machines if any cell needs it", () => {
    const pools = (...clusters: (typeof plain)[]): unknown =>
      machinePools(clusters.map((cluster) => ({ cluster }))).map(({ target, cgroupV1 }) => [
        target.count,
        cgroupV1,
      ]);
    assert.deepEqual(pools(plain, plain), [[3, false]]);
    assert.deepEqual(pools(isolating, plain), [[3, true]]);
  });

  it("is enabled on running machines if a config change makes the cluster need it", () => {
    const login = {
      address: "",
      port: 22,
      user: "mesos",
      identity: undefined,
      hostKey: undefined,
      knownHosts: undefined,
    };
    const hosts = [{ kind: "ssh", key: "h1", ip: "10.201.0.11", login } as const];
    assert.deepEqual(
      [plain, isolating].map((spec) => hostSetups(spec, hosts, [])[0]?.prepare),
      [false, true],
    );
  });
});

describe("billingNote", () => {
  it("summarises machines, disks and hours in one line", () => {
    assert.equal(
      billingNote(gcpTarget({ count: 1, spot: true, ttl: 5400 })),
      "Google bills 1 e2-standard-2 spot machine with a 30 GB pd-balanced disk and an external address, for at most 1.5 h (ttl)",
    );
  });
});

describe("Google Cloud error translation", () => {
  for (const [error, command] of Object.entries({
    "failed to load application credentials.\nTo use your default gcloud credentials, run:":
      "auth application-default login",
    'oauth2: "invalid_grant" "reauth related error (invalid_rapt)"': "auth application-default login",
    "Error 403: This API method requires billing to be enabled.": "billing projects link p ",
    "Error 403: Permission iam.serviceAccounts.create is required to perform this operation":
      "--role=roles/iam.serviceAccountAdmin",
    "The user does not have access to service account 'a@p.iam.gserviceaccount.com'.":
      "--role=roles/iam.serviceAccountUser",
    "Quota 'CPUS_ALL_REGIONS' exceeded.  Limit: 32.0 globally.":
      "--quota-id=CPUS-ALL-REGIONS-per-project --preferred",
    "Error 412: Constraint constraints/compute.requireShieldedVm violated for project p.":
      "reset compute.requireShieldedVm --project=p",
    'Error 412: Operation denied by org policy: ["constraints/compute.managed.vmExternalIpAccess": "No external addresses."]':
      "reset compute.managed.vmExternalIpAccess --project=p",
    'Operation denied by org policy on resource \'projects/1\': ["customConstraints/custom.onlyE2": "E2 only."]':
      "reset custom.onlyE2 --project=p",
    "The subnetwork resource 'x' is already being used by 'projects/p/zones/z/instances/m-h1'":
      "instances delete projects/p/zones/z/instances/m-h1",
    "Error 400: Service account creation is not allowed on this project.":
      "reset iam.disableServiceAccountCreation",
  })) {
    it(`suggests "gcloud ... ${command}"`, () => {
      const [refusal = "", ...others] = googleRefusalsIn(`h1: ${error}\nh2: ${error}`, "p");
      assert.match(refusal, /^[^\n]{1,200}\.\n {2}gcloud [^\n]+$/);
      assert.ok(refusal.includes(command), refusal);
      assert.deepEqual(others, []);
    });
  }

  it("points once to the example with own machines if policies forbid ours", () => {
    const errors = ["requireOsLogin", "vmExternalIpAccess"].map(
      (name) => `Constraint constraints/compute.${name} violated`,
    );
    const examples = (refusalOfUpdate(gcpTarget(), errors) ?? "").match(/examples\/[\w-]+/g) ?? [];
    assert.deepEqual(
      examples.map((folder) => existsSync(path.join(root, folder, "index.js"))),
      [true],
    );
  });

  it("suggests nothing for a transient server error", () => {
    assert.deepEqual(googleRefusalsIn("Error 503: Internal error. Please try again", "p"), []);
  });
});

describe("waiting for a new machine's ssh port", () => {
  it("suggests setting sshFrom if the wait times out", async () => {
    using scratch = new Scratch();
    scratch.program("ssh-keyscan", "#!/bin/sh\nexit 1\n");
    const input = script(["reachable"], { MM_HOST: "h1", MM_ADDRESS: "127.0.0.1", MM_SECONDS: "0" });
    const { code, stderr } = await finish(
      ["env", `PATH=${scratch.path}:/usr/bin:/bin`, "sh", "-c", asUser()],
      { input },
    );
    assert.equal(code, 1);
    assert.match(stderr, /^h1 \(127\.0\.0\.1\) did not answer on port 22 within 0 s; .*\nSet sshFrom to /);
  });
});
