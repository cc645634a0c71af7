import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as path from "node:path";
import { mock } from "node:test";
import { parseClusterFile } from "../../../core/config/files/load";
import { originOf, requireOwnProject } from "../../../core/inventory/origin";
import * as records from "../../../core/records/cluster-record";
import type { ClusterRecord } from "../../../core/records/record-kinds";
import { replace } from "../../helpers/replace";
import { useScratch } from "../../helpers/scratch";

describe("a name that is derived from a file", () => {
  const scratch = useScratch();
  afterEach(() => mock.restoreAll());
  const write = (file: string, more = ""): string =>
    scratch.file(file, `apiVersion: mesos-matrix/v1\nkind: Cluster\n${more}cluster: { mesos: "1.11.0" }\n`);
  const inClone = (folder: string, url: string, file = "deploy/cluster.yaml"): string => {
    const written = write(path.join(folder, file));
    const git = (...args: string[]): unknown => execFileSync("git", ["-C", scratch.at(folder), ...args]);
    git("init", "--quiet");
    git("config", "remote.origin.url", url);
    return written;
  };
  /** Checks a file against the cluster of another one, which this machine or a colleague has started. */
  const check = async (file: string, first: string, by: "us" | "a colleague" | "0.10"): Promise<void> => {
    const record = by === "a colleague" ? undefined : ({ given: { file: first } } as ClusterRecord);
    replace(records, "readRecord", () => record);
    await requireOwnProject(parseClusterFile(file), by === "0.10" ? undefined : await originOf(first));
  };

  for (const by of ["us", "a colleague", "0.10"] as const)
    it(`leads only to its own project's cluster, if that was started by ${by}`, async () => {
      const shop = write("shop/cluster.yaml");
      await check(shop, shop, by);
      await check(write("shop/cluster.yml"), shop, by);
      await assert.rejects(
        check(write("blog/cluster.yaml"), shop, by),
        /belongs to \S*shop\/cluster\.yaml, and \S+blog\/cluster\.yaml gets the same name.*\n.* or name: cluster if/,
      );
      await check(write("blog/cluster.yaml", "name: cluster\n"), shop, by);
    });

  it("tells two folders of one name apart on one machine", () =>
    assert.rejects(
      check(write("b/deploy/cluster.yaml"), write("a/deploy/cluster.yaml"), "us"),
      /belongs to/,
    ));

  it("leads to the cluster of another clone, but not to that of another repository or folder", async () => {
    const first = inClone("one", "https://jane:secret@example.com/acme/shop.git");
    assert.equal(await originOf(first), "acme/shop:deploy/cluster.yaml");
    for (const by of ["us", "a colleague"] as const) {
      await check(inClone("two", "git@example.com:acme/shop"), first, by);
      await assert.rejects(check(inClone("blog", "git@example.com:acme/blog"), first, by), /belongs to/);
      await assert.rejects(check(write("one/cluster.yaml"), first, by), /belongs to/);
    }
  });

  it("is not checked if an option or a script has replaced it", async () => {
    const file = write("blog/cluster.yaml");
    await requireOwnProject(parseClusterFile(file, { name: "cluster" }), "shop/cluster.yaml");
    await requireOwnProject({ ...parseClusterFile(file), name: "other" }, "shop/other.yaml");
  });
});
