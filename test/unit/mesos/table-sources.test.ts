import assert from "node:assert/strict";
import { allRules } from "../../../core/config/compatibility/rules";
import { aclChanges, enforcedAcls } from "../../../core/mesos/changes/acls";
import {
  detectedResources,
  goneAgents,
  identityFlags,
  latestAgent,
  newerCheckpoint,
  recoveryFlags,
  resourcesCheckpoint,
} from "../../../core/mesos/agent-recovery";
import { marathonStateRows } from "../../../core/mesos/services/marathon-state";
import { capabilitySource } from "../../../core/mesos/api/capabilities";
import { dangers } from "../../../core/mesos/dangers";
import { everyEndpoint } from "../../../core/mesos/api/endpoints";
import { everyEnvRule } from "../../../core/mesos/flags/env-rules";
import { hostRequirements } from "../../../core/mesos/host-needs";
import { imageTraits } from "../../../core/mesos/images/image-quirks";
import { isolators, otherFeatures } from "../../../core/mesos/isolators";
import { loadBalancers } from "../../../core/mesos/services/load-balancers";
import { marathonKnownBad, marathonLines } from "../../../core/mesos/services/marathon";
import { mesosDnsReleases } from "../../../core/mesos/services/mesos-dns";
import { metrics } from "../../../core/mesos/api/metrics";
import { heartbeats, recoveryChanges } from "../../../core/mesos/changes/recovery";
import { downgradeRules, fromOneMaster, upgradeRules } from "../../../core/mesos/upgrades";
import { allVersions, inRange } from "../../../core/mesos/versions";
import { wireChanges } from "../../../core/mesos/changes/wire";
import { zookeeperLine, zookeeperLines, zookeeperGuarantee } from "../../../core/mesos/services/zookeeper";
import { assertSource } from "./sources";

const tags = allVersions().map(({ tag }) => tag);

/** The source citations of all entries in the tables that describe Mesos versions. */
const sources: readonly string[] = [
  ...allRules(),
  ...dangers(),
  ...everyEndpoint,
  ...everyEnvRule(),
  ...aclChanges(),
  ...enforcedAcls,
  ...metrics(),
  ...wireChanges(),
  goneAgents,
  newerCheckpoint,
  resourcesCheckpoint,
  ...recoveryChanges.all(),
  heartbeats,
  ...upgradeRules,
  ...downgradeRules,
  ...Object.values(hostRequirements),
  ...marathonLines,
  ...marathonStateRows,
  ...identityFlags,
  ...[latestAgent, detectedResources, recoveryFlags],
  ...["0.15.2", "1.6.322"].map((version) => marathonKnownBad(version) ?? { source: "" }),
  ...mesosDnsReleases,
  ...loadBalancers,
  ...zookeeperLines().map((line) => zookeeperLine(line) ?? { source: "" }),
  ...(["mesosphere", "redjack", "mesos"] as const).map((vendor) => imageTraits(vendor, "master", "1.0.0")),
  ...[fromOneMaster, zookeeperGuarantee],
  ...Object.values({ ...isolators, ...otherFeatures }),
  { source: capabilitySource },
].map(({ source }) => source);

describe("each Mesos data table", () => {
  it("cites only URLs and files that are listed in cited-paths.ts", () => {
    assert.ok(sources.length > 150);
    for (const source of sources) assertSource(source);
  });
});

describe("the per-version Mesos data", () => {
  it("refers only to known tags", () => {
    const ranges = [...everyEndpoint, ...everyEnvRule(), ...metrics(), ...enforcedAcls].map(
      ({ range }) => range,
    );
    for (const [first, last] of ranges) assert.ok(tags.includes(first) && tags.includes(last), first);
    for (const [first, last] of ranges) assert.ok(inRange(first, [first, last]), `${first} after ${last}`);
    for (const { since, backports } of [...wireChanges(), ...aclChanges(), ...recoveryChanges.all()])
      for (const tag of [since, ...backports]) assert.ok(tags.includes(tag), tag);
  });

  it("contains no duplicate endpoints or metrics", () => {
    const ends = everyEndpoint.flatMap(({ role, path }) =>
      (role === "both" ? ["master", "agent"] : [role]).map((one) => `${one} ${path}`),
    );
    assert.equal(new Set(ends).size, ends.length);
    const keys = metrics().map(({ key }) => key);
    assert.equal(new Set(keys).size, keys.length);
  });
});
