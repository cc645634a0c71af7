// The fake engine runs the copies' scripts on this machine. test/integration/copies.test.ts runs them in containers.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { mock } from "node:test";
import { setTimeout } from "node:timers/promises";
import { RunSources } from "../../../automation/runs/prepare/run-sources";
import { fetchResults, sendFiles } from "../../../automation/runs/test/test-copies";
import * as dockerApi from "../../../core/engine/docker-api";
import { fillCopy, planCopies, restoreCopies } from "../../../core/images/copies/cluster-copy";
import {
  clusterAsOwner,
  libmesosCopy,
  removeCopiedMounts,
  withCopiedMounts,
} from "../../../core/images/copies/mounts";
import { removeSent, senderFor, sendFolder } from "../../../core/images/copies/send";
import { takeSnapshot } from "../../../core/images/copies/snapshot";
import { leftCopies } from "../../../core/lifetime/left-copies";
import { LABEL } from "../../../core/model/labels";
import type { TestSpec } from "../../../core/model/spec/spec";
import { quietOptions } from "../../helpers/harness";
import { needsLinux } from "../../helpers/needs";
import { replace } from "../../helpers/replace";
import type { Call, Reply } from "../fake/programs";
import { useFakeMachine } from "../fake/machine";
import { agentGroup, clusterSpec } from "../fixtures";
import { specOf } from "../plan/edits";

/** Lists a folder's entries with their modes, and their contents or targets. */
function listing(top: string): string {
  const script = "find . -printf '%p %m %l\\n' -type f -exec md5sum {} + | sort";
  return spawnSync("sh", ["-c", script], { cwd: top, encoding: "utf8" }).stdout;
}

needsLinux.describe("the files that are sent to another machine", () => {
  const machine = useFakeMachine();
  const write = (name: string, content: string | Buffer = "1"): string =>
    machine.file(`project/${name}`, content);
  let project: string;
  let sentMegabytes: number[];

  function createVolume(name: string, labels = {}): { Name: string; Mountpoint: string } {
    const mountpoint = machine.at(`volumes/${name}/_data`);
    fs.mkdirSync(mountpoint, { recursive: true });
    if (!machine.namesOn("local").includes(name))
      (machine.engines.local ??= []).push({ kind: "volume", id: name, name, labels, mountpoint });
    return { Name: name, Mountpoint: mountpoint };
  }

  /** Runs the script of a `docker run` in a folder that has a link for each of its mounts. */
  function runScript({ args, input }: Call): Reply {
    assert.match(args.join(" "), /^run --rm --interactive --network none .* sh -ec /s);
    const root = fs.mkdtempSync(machine.at("container-"));
    for (const mount of args.filter((_, i) => args[i - 1] === "--volume")) {
      const [source = "", target = ""] = mount.split(":");
      fs.symlinkSync(path.isAbsolute(source) ? source : createVolume(source).Mountpoint, root + target);
    }
    const script = args.at(-1)!.replaceAll(/(?<=[ <'])\/(?:to|from|parent)\b/g, `${root}$&`);
    const options = { cwd: root, input: Buffer.from(input, "latin1"), encoding: "latin1" } as const;
    const { status, stdout, stderr } = spawnSync("sh", ["-ec", script], options);
    return { code: status ?? 1, stdout, stderr };
  }

  beforeEach(() => {
    [project, sentMegabytes] = [machine.at("project"), []];
    machine.hasImages = true;
    // No container protects this machine from a script that names a wrong path.
    const guard = `for one; do case $one in "${machine.path}"/*) ;; /*) exit 1;; esac; done`;
    machine.program("bin/rm", `#!/bin/sh\n${guard}\nexec /bin/rm "$@"`);
    machine.on(/^docker run /, runScript);
    replace(dockerApi, "engineRequest", (_method, _path, body) => {
      const { Name, Labels } = body as { Name: string; Labels: object };
      return JSON.stringify(createVolume(Name, Labels));
    });
  });

  /** Does what a run does for a cluster, and returns the path of its copy. */
  async function provide(isRestorable = true): Promise<string> {
    const onProgress = (line: string): void => void sentMegabytes.push(Number(/\d+/.exec(line)?.[0]));
    const options = { ...quietOptions, onProgress };
    using snapshot = await takeSnapshot(project, [], undefined);
    const sent = await sendFolder(project, Promise.resolve(snapshot), senderFor("r"), options);
    const [copy] = planCopies(clusterSpec({ name: "c" }), [sent]);
    await fillCopy(copy!, { labels: {}, isRestorable }, options);
    await removeSent("r");
    return copy!.path;
  }

  /** Lets a test run a script in the copy, and then resets the cluster. */
  async function useAndReset(copy: string, script: string): Promise<void> {
    // A file's times advance only with the kernel's tick.
    await setTimeout(20);
    assert.equal(spawnSync("sh", ["-ec", script], { cwd: copy }).status, 0);
    await restoreCopies(machine.engines.local!, quietOptions);
  }

  it("follow the user's edits, of which only the changes travel, and lose a test's writes in a reset", async () => {
    write("large", randomBytes(1e6));
    for (const name of ["edited", "gone/a", "kind", "closed/a", "same/a"]) write(name);
    const copy = await provide();
    assert.equal(listing(copy), listing(project));
    await useAndReset(copy, "echo 3 >edited; rm same/a; mkdir new; touch new/file");
    assert.equal(listing(copy), listing(project));

    for (const name of ["gone", "kind"]) fs.rmSync(`${project}/${name}`, { recursive: true });
    for (const name of ["edited", "kind/now a folder"]) write(name, "2");
    fs.chmodSync(`${project}/closed`, 0o700);
    fs.symlinkSync("edited", `${project}/link`);
    assert.deepEqual([await provide(), listing(copy), sentMegabytes], [copy, listing(project), [1, 0]]);
    const { ctimeMs } = fs.statSync(`${copy}/large`);
    await useAndReset(copy, "echo 3 >edited; mv same other; ln -sfn other link");
    assert.deepEqual([listing(copy), fs.statSync(`${copy}/large`).ctimeMs], [listing(project), ctimeMs]);
    assert.equal(machine.namesOn("local").length, 1);
  });

  for (const [test, expected] of [
    [{}, ["a", "a b"]],
    [{ image: "node", mounts: [{ source: "../b" }, { source: "/sys/fs" }] }, ["a b", "a b"]],
    [{ image: "node", mounts: [{ source: ".." }] }, ["", ""]],
  ] as const)
    it(`are the outermost folders that a cell mounts, if its test has ${JSON.stringify(test)}`, async () => {
      for (const name of ["a/inner/file", "a/.mesos-matrix/file", "b/file"]) write(name, name);
      process.chdir(`${project}/a`);
      const cells = [
        ["a", "a/.mesos-matrix"],
        ["a/inner", "b", "a"],
      ].map((folders, index) => {
        const mounts = folders.map((name) => ({
          source: `${project}/${name}`,
          target: "/m",
          readOnly: true,
        }));
        return { index, cell: { cluster: clusterSpec({ agents: [agentGroup({ mounts })] }) } };
      });
      await using sources = new RunSources();
      const sent = await sendFiles(
        cells as never,
        test as never,
        { owner: senderFor("r"), sources },
        quietOptions,
      );
      const tops = [0, 1].map((index) =>
        sent
          .get(index)!
          .map(({ top }) => path.relative(project, top))
          .join(" "),
      );
      assert.deepEqual(tops, expected);
      for (const { top, mountpoint } of sent.get(1)!)
        assert.equal(listing(`${mountpoint}/copy`), listing(top));
    });

  it("stay for a day on a machine that cannot see their run, and gc takes no other volume for them", async () => {
    const { labels } = senderFor("r");
    const elsewhere = { [LABEL.owner]: "1.1@elsewhere" };
    createVolume("sent", { ...labels, ...elsewhere });
    createVolume("c-data", { ...elsewhere, [LABEL.expires]: "2001-01-01T00:00:00Z" });
    for (const [hours, removed] of [
      [23, ""],
      [25, "sent"],
    ] as const) {
      mock.timers.enable({ apis: ["Date"], now: Date.now() + hours * 3_600_000 });
      assert.equal((await leftCopies()).flatMap(({ name, remove }) => (remove ? name : [])).join(), removed);
      mock.timers.reset();
    }
  });

  it("are removed with an interrupted script's container, as soon as the engine has let go of them", async () => {
    createVolume("sent", senderFor("r").labels);
    machine.add("script", { mounts: [{ Name: "sent", Destination: "/to" }] });
    machine.on(/^docker rm --force script$/, () => void machine.engines.local!.pop());
    const replies = [{ code: 1, stderr: "volume is in use" }];
    machine.on(/^docker volume rm/, () => replies.pop());
    await removeSent("r");
    assert.deepEqual(machine.namesOn("local"), []);
  });

  it("give back only the JUnit files that a cell has written, if the cells take turns", async () => {
    write("old.xml");
    const copy = await provide();
    const [{ name: volume } = assert.fail()] = machine.engines.local!;
    const fetch = (parallel: boolean): Promise<void> =>
      fetchResults(
        [{ top: project, volume, path: copy }],
        { junit: "project/{old,out/**/*}.xml", parallel } as TestSpec,
        new AbortController().signal,
      );
    fs.rmSync(`${project}/old.xml`);
    await setTimeout(20);
    for (const name of ["out/a/1.xml", "out/2.xml", "out/3.txt", "pom.xml"])
      machine.file(`${copy}/${name}`, name);
    await fetch(true);
    assert.deepEqual(fs.readdirSync(project), []);
    await fetch(false);
    assert.deepEqual(fs.globSync("**/*.*", { cwd: project }).sort(), ["out/2.xml", "out/a/1.xml"]);
    assert.equal(fs.readFileSync(`${project}/out/2.xml`, "utf8"), "out/2.xml");
    machine.fail(/^docker run /, "no such volume");
    await assert.rejects(fetch(false), /JUnit files in .* could not be fetched: no such volume/);
  });

  it("are left alone by a reset if the cluster is not warm", async () => {
    write("a");
    const copy = await provide(false);
    await useAndReset(copy, "touch written");
    assert.deepEqual(fs.readdirSync(copy), ["a", "written"]);
  });

  it("are all sent again if the warm cluster is removed meanwhile, and leave no empty volume of its name", async () => {
    write("large", randomBytes(1e6));
    const copy = await provide();
    machine.on(/flock --shared/, () => {
      machine.engines.local!.shift();
      fs.rmSync(path.dirname(copy), { recursive: true });
      return undefined;
    });
    assert.deepEqual([listing(await provide()), sentMegabytes], [listing(project), [1, 1]]);
    await useAndReset(copy, "touch written");
    assert.equal(listing(copy), listing(project));
  });

  it("do not cost a warm cluster its volume if an update of that was killed", async () => {
    write("a");
    const copy = await provide();
    const [warm] = machine.engines.local!;
    fs.rmSync(`${path.dirname(copy)}/manifest`);
    assert.deepEqual(
      [listing(await provide()), machine.engines.local![0] === warm],
      [listing(project), true],
    );
  });

  it("are named if the machine cannot store them", async () => {
    write("a");
    machine.fail(/gunzip/, "no space left");
    await assert.rejects(provide(), /project cannot be copied to the machine: .*no space left/s);
  });

  it("include one copy of libmesos, which is removed with its cluster", async () => {
    write("opt/mesos-matrix/libmesos/libmesos.so");
    write("usr/lib/mesos/original/mesos-fetcher");
    machine.on(/^docker run .*libmesos/s, ({ args }) => {
      const [volume = ""] = args[args.indexOf("--volume") + 1]!.split(":");
      const script = args
        .at(-1)!
        .replace("/to", createVolume(volume).Mountpoint)
        .replaceAll("cp -a /", `cp -a ${project}/`);
      return { code: spawnSync("sh", ["-ec", script], { cwd: project }).status ?? 1 };
    });
    const ownership = { run: "r", cell: "c", expires: undefined };
    const copy = (): Promise<string> => libmesosCopy("1.11.0", clusterAsOwner("c", ownership), quietOptions);
    const folder = await copy();
    write("opt/mesos-matrix/libmesos/later");
    assert.equal(await copy(), folder);
    assert.deepEqual(fs.readdirSync(folder, { recursive: true }).sort(), [
      "libmesos.so",
      "mesos",
      "mesos/mesos-fetcher",
    ]);
    await removeCopiedMounts("c", ownership);
    assert.deepEqual(machine.namesOn("local"), []);
  });

  it("take the place of a lasting cluster's mounts, are sent only once, and go with their cluster", async () => {
    const mount = (source: string) => ({ source, target: "/m", readOnly: true });
    const [conf, kernel] = [mount(write("etc/conf", "ours")), mount("/sys/fs")];
    const { masters } = clusterSpec();
    const spec = clusterSpec({
      masters: { ...masters, mounts: [conf, kernel] },
      containers: [{ ...specOf({ containers: { db: { image: "db" } } }).containers![0]!, mounts: [conf] }],
      agents: [agentGroup({ mounts: [mount(`${project}/etc`)] })],
    });
    const ownership = { run: "r", cell: "c", expires: undefined };
    const moved = await withCopiedMounts(spec, ownership, quietOptions);
    const folder = moved.agents[0]!.mounts![0]!.source;
    assert.deepEqual(moved.masters.mounts, [mount(`${folder}/conf`), kernel]);
    assert.deepEqual(moved.containers![0]!.mounts, [mount(`${folder}/conf`)]);
    write("etc/conf", "edited");
    assert.deepEqual(await withCopiedMounts(spec, ownership, quietOptions), moved);
    assert.deepEqual(
      [fs.readFileSync(`${folder}/conf`, "utf8"), machine.namesOn("local").length],
      ["ours", 1],
    );

    const other = await withCopiedMounts({ ...spec, name: "other" }, ownership, quietOptions);
    assert.equal(listing(other.agents[0]!.mounts![0]!.source), listing(`${project}/etc`));
    await removeCopiedMounts(spec.name, ownership);
    assert.match(machine.namesOn("local").join(), /^other-copy-\w+$/);
  });
});
