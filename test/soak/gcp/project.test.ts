import assert from "node:assert/strict";
import { once } from "node:events";
import * as os from "node:os";
import * as path from "node:path";
import type { Restrictions } from "./api/project";
import { exits, Rig } from "./rig";

const noCredentials =
  /^Google Cloud has no valid credentials for you\.\n {2}gcloud auth application-default login$/m;

const refusals: Readonly<Record<string, readonly [Restrictions, RegExp]>> = {
  "credentials that Google rejects": [{ rejectsToken: true }, noCredentials],
  "an API that is not enabled": [
    { disabledApis: ["iam.googleapis.com"] },
    /^The API iam\.googleapis\.com is not enabled in project my-project\.\n {2}gcloud services enable iam\.googleapis\.com --project=my-project$/m,
  ],
  "a missing role": [
    { deniedPermissions: ["compute.networks.create"] },
    /^You lack the role roles\/compute\.admin in .*\n {2}gcloud projects add-iam-policy-binding my-project .*--role=roles\/compute\.admin$/m,
  ],
  "a quota": [
    { cpuQuota: 1 },
    /^Project my-project has a CPUS quota of 1 in europe-west1, .*\n {2}gcloud beta quotas .*--quota-id=CPUS-per-project-region /m,
  ],
  "an organisation policy": [
    { constraints: ["compute.vmExternalIpAccess"] },
    /^The organisation policy compute\.vmExternalIpAccess forbids .*\n {2}gcloud org-policies reset compute\.vmExternalIpAccess .*\n.*examples\/own-machines/m,
  ],
};

describe("a Google Cloud project that rejects requests", () => {
  const rig = new Rig();
  const user = rig.user();
  const up = ["bin/mesos-matrix", "up", user.clusterFile("refused")];
  beforeEach(() => rig.api.writes.splice(0));
  afterEach(async () => {
    rig.api.project.restrictions = {};
    assert.deepEqual(await rig.inventory(), []);
  });

  for (const [cause, [restrictions, sentence]] of Object.entries(refusals)) {
    it(`makes "up" report ${cause} before creating anything`, async () => {
      rig.api.project.restrictions = restrictions;
      const output = await exits(3, user.start(up).ended);
      assert.match(output, sentence);
      assert.doesNotMatch(output, /^\s+at |dummy-token/m);
      assert.deepEqual(rig.api.writes, []);
    });

    it(`makes "up" report ${cause} even if the preflight check is disabled`, async () => {
      rig.api.project.restrictions = restrictions;
      assert.match(
        await exits(3, user.start(up, { env: { MESOS_MATRIX_GCP_CHECK: "off" } }).ended),
        sentence,
      );
      assert.deepEqual(rig.instances, []);
    });
  }

  it('makes "up" report missing credentials before creating anything', async () => {
    // Change HOME, because Google's library also looks for gcloud credentials there. Keep using the real
    // mesos-matrix cache.
    const withoutGcloudLogin = {
      HOME: user.folder,
      XDG_CACHE_HOME: process.env.XDG_CACHE_HOME ?? path.join(os.homedir(), ".cache"),
    };
    const env = { GOOGLE_OAUTH_ACCESS_TOKEN: "", GOOGLE_APPLICATION_CREDENTIALS: "", ...withoutGcloudLogin };
    const output = await exits(3, user.start(up, { env }).ended);
    assert.match(output, noCredentials);
    assert.doesNotMatch(output, /^\s+at /m);
    assert.deepEqual(rig.api.writes, []);
  });

  it("lists the leftovers and a removal command if deletion is denied", async () => {
    rig.api.project.restrictions = { cpuQuota: 1, deniedPermissions: ["compute.networks.delete"] };
    const output = await exits(3, user.start(up, { env: { MESOS_MATRIX_GCP_CHECK: "off" } }).ended);
    const [network, ...others] = await rig.inventory();
    assert.deepEqual(others, []);
    assert.match(
      output,
      new RegExp(`could not be removed: .*${network?.replace("networks/", "network ") ?? ""}`),
    );
    assert.match(output, /mesos-matrix down refused/);
    rig.api.project.restrictions = {};
    await exits(0, user.cli("down", "refused"));
  });
});

describe("Ctrl-C while machines are being created", () => {
  const rig = new Rig();
  const user = rig.user();

  it("waits for the pending operations and then removes everything", async () => {
    rig.api.project.slowInstances = once(rig.api, "go on");
    const up = user.start(["bin/mesos-matrix", "up", user.clusterFile("interrupted", { count: 2 })]);
    await Promise.race([once(rig.api, "compute.zoneOperations.get"), up.ended]);
    up.child.kill("SIGINT");
    await up.sees(/Ctrl-C again/);
    rig.api.project.slowInstances = undefined;
    rig.api.emit("go on");
    await exits(130, up.ended);
    assert.ok(rig.api.writes.some((write) => write.startsWith("compute.instances.delete")));
    assert.deepEqual(await rig.inventory(), []);
  });
});
