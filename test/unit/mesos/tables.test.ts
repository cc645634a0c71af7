import assert from "node:assert/strict";
import { endpointGuard, everyEndpoint, servesEndpoint } from "../../../core/mesos/api/endpoints";
import { duplicateFlagIsFatal, envRules, readsAdvertised } from "../../../core/mesos/flags/env-rules";
import {
  dockerCliMinimum,
  hostRequirements,
  needsCgroupV1,
  refusesOldClients,
  wantsOldDockerCli,
} from "../../../core/mesos/host-needs";
import { acceptsFlag, type MesosRole } from "../../../core/mesos/flags/flags";
import { imageTraits, misspeltTag } from "../../../core/mesos/images/image-quirks";
import { vendorImage } from "../../../core/mesos/images/images";
import { isolatorsOf, isolatorSince } from "../../../core/mesos/isolators";
import { loadBalancer, loadBalancers } from "../../../core/mesos/services/load-balancers";
import {
  marathonKnownBad,
  marathonLibmesos,
  marathonLine,
  marathonLines,
} from "../../../core/mesos/services/marathon";
import { mesosDnsKeys, mesosDnsRelease, mesosDnsReleases } from "../../../core/mesos/services/mesos-dns";
import {
  downgradesBetween,
  fromOneMaster,
  releaseBetween,
  upgradeRules,
  upgradesBetween,
} from "../../../core/mesos/upgrades";
import {
  allVersions,
  atLeast,
  findVersion,
  nearestVersions,
  newestRelease,
} from "../../../core/mesos/versions";
import {
  bundledZookeeperClient,
  serves34Clients,
  zookeeperGuarantee,
} from "../../../core/mesos/services/zookeeper";
import { assertSource } from "./sources";

const tags = allVersions().map(({ tag }) => tag);

describe("Mesos version table", () => {
  it("lists 62 releases, 131 candidates, 10 Clusterd releases and master", () => {
    const counts = (["release", "candidate", "clusterd", "master"] as const).map(
      (kind) => allVersions().filter((version) => version.kind === kind).length,
    );
    assert.deepEqual(counts, [62, 131, 10, 1]);
    assert.equal(newestRelease(), "1.11.0");
    assert.equal(tags.at(-1), "master");
    assert.equal(findVersion("master")?.reports, "1.12.0");
  });

  it("sorts candidates before their release, and Clusterd releases after 1.11.0", () => {
    const key = (tag: string): number[] => {
      const [major = 0, minor = 0, patch = 0, ...after] = (tag.match(/\d+/g) ?? []).map(Number);
      if (tag === "master") return [99, 0, 0, 0];
      return [major, minor, patch, ...(tag.includes("-rc") ? [-1, ...after] : [0, ...after])];
    };
    const sorted = [...tags].sort((a, b) => {
      const left = key(a);
      const right = key(b);
      const i = left.findIndex((part, at) => part !== right[at]);
      return i < 0 ? left.length - right.length : (left[i] ?? 0) - (right[i] ?? 0);
    });
    assert.deepEqual(tags, sorted);
    assert.equal(new Set(tags).size, tags.length);
  });

  it("treats Clusterd as a fork of 1.11.0 that is separate from Apache's master", () => {
    assert.ok(atLeast("1.11.0-0.2.0", "1.11.0") && !atLeast("1.11.0-0.2.0", "master"));
    assert.ok(atLeast("master", "1.11.0") && !atLeast("master", "1.11.0-0.2.0"));
    assert.equal(findVersion("1.11.0-0.9.0")?.reports, "1.11.0");
    assert.deepEqual(nearestVersions("v1.11.0-0.10.1", 2), ["1.11.0-0.9.0", "1.11.0-0.8.0"]);
    assert.deepEqual(nearestVersions("1.11.1", 2), ["1.11.0", "1.11.0-rc1"]);
    const versionsWith = (role: MesosRole, flag: string): string[] =>
      tags.filter((tag) => tag.startsWith("1.11.0") && acceptsFlag(role, tag, flag));
    assert.deepEqual(versionsWith("agent", "enable_cgroupsv2"), ["1.11.0-0.4.0", "1.11.0-0.5.0"]);
    assert.equal(versionsWith("master", "cleanup_log_files")[0], "1.11.0-0.4.0");
    assert.equal(versionsWith("agent", "xfs_quota_headroom")[0], "1.11.0-0.5.1");
  });
});

describe("Marathon release table", () => {
  it("refers only to known Mesos versions", () => {
    for (const { line, libmesos, minimum, recommended, source } of marathonLines) {
      for (const [since, version] of libmesos) {
        assert.ok(since.startsWith(`${line}.`), since);
        assert.ok(findVersion(version) !== undefined, version);
      }
      assert.ok(findVersion(recommended) !== undefined, recommended);
      if (minimum !== undefined) assert.ok(atLeast(recommended, minimum), line);
      assertSource(source);
    }
  });

  it("looks up the release series and libmesos version of a Marathon tag", () => {
    assert.equal(marathonLine("v1.4.12")?.line, "1.4");
    assert.equal(marathonLine("1.10")?.line, "1.10");
    assert.equal(marathonLine("1.1.5")?.line, "1.1");
    assert.equal(marathonLine("1.11.24")?.line, "1.11");
    assert.equal(marathonLine("1.2.0"), undefined);
    assert.deepEqual(["1.4.11", "1.4.12", "v1.5.1", "1.5.2", "0.8.2"].map(marathonLibmesos), [
      ...["1.1.0", "1.1.3", "1.2.0", "1.4.0", "0.22.1"],
    ]);
  });

  it("lists the published images that cannot start", () => {
    assert.match(marathonKnownBad("v1.6.322")?.why ?? "", /GLIBCXX/);
    assert.equal(marathonKnownBad("1.6.352"), undefined);
    assertSource(marathonKnownBad("0.15.2")?.source ?? "");
  });
});

describe("Mesos-DNS release table", () => {
  it("uses /master/state.json up to 0.6.0 and /master/state from 0.7.0-rc1 on", () => {
    const paths = new Map(mesosDnsReleases.map(({ version, statePath }) => [version, statePath]));
    assert.equal(paths.get("0.6.0"), "/master/state.json");
    assert.equal(paths.get("0.7.0-rc1"), "/master/state");
    assert.equal(mesosDnsRelease("v0.6.0")?.version, "0.6.0");
    assert.equal(mesosDnsRelease("0.7.0"), undefined);
  });

  it("lists the config keys that each release supports", () => {
    assert.ok(mesosDnsKeys("0.1.1").includes("email") && !mesosDnsKeys("0.1.2").includes("email"));
    assert.ok(mesosDnsKeys("0.1.2").includes("SOARname"));
    assert.ok(!mesosDnsKeys("0.1.2").includes("IPSources") && mesosDnsKeys("0.2.0").includes("IPSources"));
    assert.ok(
      !mesosDnsKeys("0.5.1").includes("enumerationOn") && mesosDnsKeys("0.5.2").includes("enumerationOn"),
    );
    assert.ok(!mesosDnsKeys("0.5.2").includes("httpListener"));
    for (const candidate of ["0.5.3-rc1", "0.5.3-rc2"]) {
      assert.ok(mesosDnsKeys(candidate).includes("httpListener"));
      assert.ok(!mesosDnsKeys(candidate).includes("mesosCredentials"));
    }
    assert.ok(mesosDnsKeys("v0.7.0-rc2").includes("zoneResolvers"));
    assert.throws(() => mesosDnsKeys("0.9"), /no known tag/);
  });
});

describe("load balancer table", () => {
  it("has a valid source and Marathon version in every row", () => {
    for (const row of loadBalancers) {
      assertSource(row.source);
      for (const line of Object.values(row.marathonSince)) assert.ok(marathonLine(line) !== undefined, line);
    }
    assert.equal(loadBalancer("marathon-lb")?.marathonSince.events, "0.11");
  });
});

describe("upgrade rule table", () => {
  it("lists the rules in version order", () => {
    const places = upgradeRules.map(({ to }) => tags.indexOf(to));
    assert.ok(places.every((place) => place >= 0));
    assert.deepEqual(
      places,
      [...places].sort((a, b) => a - b),
    );
    for (const { source } of [...upgradeRules, fromOneMaster]) assertSource(source);
  });

  it("finds the rules that apply to an upgrade between two versions", () => {
    const between = (from: string, to: string): string[] => [
      ...new Set(upgradesBetween(from, to).map((rule) => rule.to)),
    ];
    assert.deepEqual(between("0.23.1", "0.25.0"), ["0.24.0", "0.25.0"]);
    assert.deepEqual(between("1.7.3", "1.8.0-rc1"), ["1.8.0"]);
    assert.deepEqual(between("1.8.0-rc1", "1.8.1"), []);
    assert.deepEqual(between("1.9.0", "1.8.1"), []);
    assert.deepEqual(between("1.10.0", "master"), ["1.11.0"]);
  });

  it("names an intermediate release if a direct upgrade is not supported", () => {
    const between = (from: string, to: string): string | undefined => releaseBetween(from, to)?.release;
    assert.equal(between("0.28.3", "1.11.0"), "1.0.4");
    assert.equal(between("0.22.2", "0.28.3"), "0.23.1");
    assert.equal(between("1.0.4", "1.11.0"), undefined);
    assert.equal(between("1.4.3", "1.11.0"), undefined);
    assert.equal(between("1.11.0", "1.4.3"), undefined);
  });
});

describe("downgrade rule table", () => {
  it("returns rules only for a downgrade, not for an upgrade", () => {
    assert.deepEqual(
      downgradesBetween("1.11.0", "1.8.1").map(({ from }) => from),
      ["1.9.0"],
    );
    assert.deepEqual(
      downgradesBetween("1.9.0-rc1", "0.28.3").map(({ from }) => from),
      ["1.9.0", "1.0.0"],
    );
    assert.deepEqual(downgradesBetween("1.8.1", "1.4.0"), []);
    assert.deepEqual(downgradesBetween("0.28.3", "1.11.0"), []);
  });
});

describe("endpoint table", () => {
  const guardOf = (path: string, version: string): string | undefined =>
    endpointGuard(everyEndpoint.find((row) => row.path === path)?.guard ?? "none", version);

  it("records which versions and roles serve each endpoint", () => {
    const serving = (role: "master" | "agent", path: string): string[] => {
      const all = tags.filter((tag) => servesEndpoint(role, tag, path));
      return [all[0] ?? "", all.at(-1) ?? ""];
    };
    assert.deepEqual(serving("master", "/quota"), ["0.27.0-rc1", "master"]);
    assert.deepEqual(serving("master", "/shutdown"), ["0.20.0-rc1", "0.23.1"]);
    assert.deepEqual(serving("agent", "/monitor/statistics.json"), ["0.20.0-rc1", "1.7.3"]);
    assert.deepEqual(serving("agent", "/containerizer/debug"), ["1.9.0-rc1", "master"]);
    assert.deepEqual(serving("agent", "/quota"), ["", ""]);
  });

  it("records which authentication flag protects an endpoint in each version", () => {
    const at = ["0.26.2", "0.28.3", "1.0.0-rc2", "1.0.0-rc3", "1.11.0"];
    const guards = (path: string): (string | undefined)[] => at.map((version) => guardOf(path, version));
    assert.deepEqual(guards("/health"), [undefined, undefined, undefined, undefined, undefined]);
    assert.deepEqual(guards("/teardown"), [
      "credentials",
      "authenticate_http",
      "authenticate_http",
      "authenticate_http_readwrite",
      "authenticate_http_readwrite",
    ]);
    assert.deepEqual(guards("/state").slice(1), [
      undefined,
      "authenticate_http",
      "authenticate_http_readonly",
      "authenticate_http_readonly",
    ]);
    assert.deepEqual(
      ["1.2.3", "1.3.0"].map((version) => guardOf("/api/v1/executor", version)),
      [undefined, "authenticate_http_executors"],
    );
    assert.equal(guardOf("/machine/up", "0.28.3"), undefined);
    assert.deepEqual(guards("/logging/toggle").slice(1, 4), [
      undefined,
      "authenticate_http",
      "authenticate_http_readwrite",
    ]);
  });
});

describe("the environment variable table", () => {
  it("records how each Mesos version handles environment variables", () => {
    assert.deepEqual(["1.0.1", "1.0.2-rc1"].map(duplicateFlagIsFatal), [true, false]);
    assert.deepEqual(["0.23.1", "0.24.0-rc1"].map(readsAdvertised), [false, true]);
    const factsFor = (version: string): string =>
      envRules(version)
        .map(({ fact }) => fact)
        .join("\n");
    assert.match(factsFor("0.21.2"), /file:\/\/\/path .* of JSON, zk and master only/);
    assert.match(factsFor("0.22.0"), /file:\/\/\/path .* every flag/);
    assert.match(factsFor("0.28.3"), /executors inherit the whole environment/);
    assert.match(factsFor("1.0.0"), /executors inherit nothing/);
    for (const tag of tags) assert.match(factsFor(tag), /MESOS_VERSION=1\.7\.1 cannot be parsed/);
  });
});

describe("the host and image requirements table", () => {
  it("has a description and a source for each requirement", () => {
    for (const { fact, source } of [...Object.values(hostRequirements), zookeeperGuarantee]) {
      assert.ok(fact.length > 20);
      assertSource(source);
    }
  });

  it("records which Docker client versions each Mesos version needs", () => {
    assert.deepEqual(
      ["0.20.0", "0.21.1", "0.21.2", "0.22.0", "0.22.1", "0.22.2", "0.23.0"].map(wantsOldDockerCli),
      [true, true, false, true, true, false, false],
    );
    assert.deepEqual(
      ["1.3.2", "1.4.2", "1.4.3", "1.5.2", "1.7.0", "1.7.1", "1.8.0-rc1", "master"].map(dockerCliMinimum),
      ["1.0", "1.0", "1.8", "1.8", "1.0", "1.8", "1.8", "1.8"],
    );
  });

  it("uses a Docker engine's minimum API version to decide whether it rejects old clients", () => {
    assert.deepEqual(["1.12", "1.24", "1.40", "1.44", undefined].map(refusesOldClients), [
      ...[false, false, true, true, false],
    ]);
  });

  it("requires cgroup v1 for isolators that enforce limits, but not for those that only monitor", () => {
    assert.deepEqual(
      [
        "posix/cpu",
        "filesystem/posix",
        "network/cni",
        "cgroups/mem",
        "namespaces/pid",
        "filesystem/linux",
      ].map((name) => needsCgroupV1(name, "1.11.0-0.5.0")),
      [false, false, false, true, true, true],
    );
    assert.deepEqual(
      ["cgroups/mem", "cgroups/blkio"].map((name) => needsCgroupV1(name, "1.11.0-0.5.1")),
      [false, true],
    );
  });

  it("records the properties of every vendor image", () => {
    for (const vendor of ["mesosphere", "redjack", "mesos"] as const) {
      for (const tag of tags.filter((version) => vendorImage(vendor, "master", version) !== undefined)) {
        assertSource(imageTraits(vendor, "master", tag).source);
      }
    }
    assert.deepEqual(imageTraits("mesosphere", "master", "0.28.2").cmd, ["--registry=in_memory"]);
    assert.equal(imageTraits("mesosphere", "agent", "0.26.0").schema1, true);
    assert.equal(imageTraits("mesosphere", "agent", "0.27.0").schema1, false);
    assert.equal(imageTraits("mesosphere", "agent", "0.28.2").dockerCli, false);
    assert.equal(imageTraits("mesosphere", "agent", "1.0.0").dockerCli, true);
  });

  it("maps an image tag that the vendor misspelt to the intended tag", () => {
    const wrong = "1.0.11.0.1-2.0.93.ubuntu1404";
    assert.equal(misspeltTag("mesosphere/mesos-master", wrong), "1.0.1-2.0.93.ubuntu1404");
    assert.equal(misspeltTag("mesosphere/mesos-master", "1.0.1-2.0.93.ubuntu1404"), undefined);
    assert.equal(misspeltTag("my/mesos", wrong), undefined);
  });

  it("records which release added each isolator", () => {
    const since = ["posix/cpu", "disk/du", "cgroups/pids", "volume/csi", "org_example"].map(isolatorSince);
    assert.deepEqual(since, [undefined, "1.0.0", "1.2.0", "1.11.0", undefined]);
    assert.deepEqual(isolatorsOf("1.11.0"), ["volume/csi"]);
    assert.deepEqual(isolatorsOf("1.10.0"), []);
    for (const release of since)
      assert.ok(release === undefined || findVersion(`${release}-rc1`) !== undefined);
  });

  it("records which ZooKeeper versions support the 3.4 client that is bundled with Mesos", () => {
    assert.deepEqual(["0.28.3", "1.0.0-rc1"].map(bundledZookeeperClient), ["3.4.5", "3.4.8"]);
    assert.deepEqual(["3.4", "3.6.4", "3.7", "3.9.5", "3.3"].map(serves34Clients), [
      ...[true, true, false, false, undefined],
    ]);
  });
});
