import assert from "node:assert/strict";
import { join } from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { reviewCluster } from "../../../core/config/compatibility/review";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import { loadMatrixFile } from "../../../core/config/files/load";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { apacheLibrary } from "../../../core/mesos/images/apache";
import { apacheBuiltWith } from "../../../core/mesos/images/apache-limits";
import { realSources, defaultSource } from "../../../core/mesos/images/availability";
import { vendorTags } from "../../../core/mesos/images/images";
import { allVersions, twinOf } from "../../../core/mesos/versions";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";

const candidates = allVersions().flatMap(({ tag, kind }) => (kind === "candidate" ? [tag] : []));
const pairs = candidates.flatMap((candidate) => {
  const release = twinOf(candidate);
  return release === undefined ? [] : [{ candidate, release }];
});

function cluster(keys: object): ClusterSpec {
  const file = { apiVersion: "mesos-matrix/v1", kind: "Cluster", cluster: keys };
  return parseCluster(JSON.stringify(file), "cluster.yaml", { defaultName: "twins" });
}

describe("handling of Mesos tags that point to the same commit", () => {
  it("pairs a release only with one of its own release candidates", () => {
    assert.ok(pairs.length > 0);
    for (const { candidate, release } of pairs) {
      assert.equal(candidate.replace(/-rc\d+$/, ""), release);
      assert.equal(twinOf(release), candidate);
    }
    assert.equal(twinOf("1.9.0-rc1"), undefined);
  });

  it("gives a release candidate the same image sources as its release", () => {
    for (const { candidate, release } of pairs) {
      assert.deepEqual(realSources(candidate), realSources(release), candidate);
      assert.equal(defaultSource(candidate), defaultSource(release), candidate);
    }
    assert.equal(candidates.filter((tag) => realSources(tag).length > 0).length, 49);
    assert.equal(candidates.filter((tag) => apacheLibrary(tag) !== undefined).length, 14);
  });

  it('checks that candidates.yaml lists every release candidate available as "image: apache"', () => {
    const { cells } = loadMatrixFile(join(packageRoot, "test/soak/releases/candidates.yaml"));
    assert.deepEqual(
      cells.map(({ coordinates }) => coordinates.mesos),
      candidates.filter((tag) => apacheLibrary(tag) !== undefined),
    );
  });

  it("tries a version's own image tag before the tag of another version with the same commit", () => {
    const tags = (version: string): readonly string[] => vendorTags("mesosphere", "master", version).tags;
    assert.deepEqual(tags("0.22.1-rc6"), ["0.22.1-rc6", "0.22.1-1.0.ubuntu1404"]);
    assert.deepEqual(tags("1.0.1"), ["1.0.1-2.0.93.ubuntu1404", "1.0.1-1.0.90.rc1.ubuntu1404"]);
    assert.deepEqual(tags("1.0.1-rc1"), ["1.0.1-1.0.90.rc1.ubuntu1404", "1.0.1-2.0.93.ubuntu1404"]);
  });

  it("plans the same containers and warnings for a candidate and its release", () => {
    const outcome = (version: string): object => {
      const spec = cluster({ mesos: version, agents: [{ containerizers: "docker,mesos" }] });
      const { containers } = preparedCluster(spec, unresolvedInputs(spec)).plan;
      return {
        programs: containers.map(({ entrypoint, argv, uploads }) => [entrypoint, argv, uploads]),
        rules: reviewCluster(spec, { cgroup: "v2" }).warnings.map(({ rule }) => rule),
        options: ["--enable-ssl", "--enable-seccomp-isolator"].map((option) =>
          apacheBuiltWith(option, version),
        ),
      };
    };
    for (const { candidate, release } of pairs)
      assert.deepEqual(outcome(candidate), outcome(release), candidate);
    const flags = { agent_removal_rate_limit: "1/10mins" };
    assert.throws(() => cluster({ mesos: "1.6.1-rc2", masters: { flags } }), /agent_removal_rate_limit/);
  });
});
