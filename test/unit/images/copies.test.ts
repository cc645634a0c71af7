import assert from "node:assert/strict";
import fs, { appendFileSync, chmodSync, mkdirSync, rmSync, symlinkSync, truncateSync } from "node:fs";
import { mock } from "node:test";
import os from "node:os";
import { entries } from "tar";
import { RunSources } from "../../../automation/runs/prepare/run-sources";
import { needsCopy } from "../../../core/config/containers/shared-folders";
import { MachineConnection } from "../../../core/hosts/machines/connect";
import { outermost, pathInCopies, planCopies } from "../../../core/images/copies/cluster-copy";
import { type Differences, differencesOf } from "../../../core/images/copies/differences";
import { type FolderSnapshot, packSnapshot, takeSnapshot } from "../../../core/images/copies/snapshot";
import { watchCopy } from "../../../core/images/copies/watch";
import { SshLink } from "../../../core/ssh/link";
import { onMachine } from "../../../core/system/machine-selection";
import { machineRanges } from "../../../core/system/routes";
import { useScratch, useStateFolder } from "../../helpers/scratch";
import { useFakeMachine } from "../fake/machine";
import { sshTarget } from "../fixtures";
import { replace } from "../../helpers/replace";
import { quietOptions } from "../../helpers/harness";

async function manifestOf(top: string, needed: string[] = []): Promise<FolderSnapshot["manifest"]> {
  using snapshot = await takeSnapshot(top, needed, undefined);
  return snapshot.manifest;
}

/** Returns the contents of the archive that is sent, by path. */
async function packed(snapshot: FolderSnapshot): Promise<Record<string, string>> {
  const all: Record<string, string> = {};
  for await (const entry of entries(packSnapshot(snapshot, [...snapshot.manifest.keys()])))
    all[entry.path] = Buffer.from(await entry.bytes()).toString();
  return all;
}

describe("a copy on another machine", () => {
  const project = useScratch();
  useStateFolder();

  it("changes with a file's content or mode, but not with its time or a run's output", async () => {
    const digest = async (): Promise<string> => JSON.stringify([...(await manifestOf(project.path))]);
    const file = project.file("a", "one");
    const first = await digest();
    project.file("a", "one");
    mkdirSync(project.at(".mesos-matrix"));
    assert.equal(await digest(), first);
    chmodSync(file, 0o600);
    const second = await digest();
    project.file("a", "owt");
    assert.equal(new Set([first, second, await digest()]).size, 3);
  });

  it("has the output of runs if that is mounted", async () => {
    project.file(".mesos-matrix/data/a", "");
    assert.ok(
      (await manifestOf(project.path, [project.at(".mesos-matrix/data")])).has(".mesos-matrix/data/a"),
    );
  });

  it("has the files as the run first read them, and is known by those bytes", async () => {
    for (const name of ["edited", "folder/gone"]) project.file(name, name);
    symlinkSync("edited", project.at("link"));
    const before = await manifestOf(project.path);
    await using sources = new RunSources();
    await sources.folder(project.path, []);
    project.file("edited", "afterwards");
    project.file("new", "");
    rmSync(project.at("folder"), { recursive: true });

    const { manifest, ...files } = await packed(await sources.folder(project.path, []));
    assert.deepEqual(files, {
      ...{ "copy/": "", "copy/edited": "edited", "copy/link": "" },
      ...{ "copy/folder/": "", "copy/folder/gone": "folder/gone" },
    });
    assert.deepEqual(new Map(JSON.parse(manifest!) as []), before);
  });

  for (const [what, change, expected] of [
    ["keeps the size of a file that grows", (file: string) => appendFileSync(file, "more"), ["four", "next"]],
    ["keeps the size of a file that shrinks", (file: string) => truncateSync(file, 2), ["fo\0\0", "next"]],
    ["leaves out a file that vanishes", () => rmSync(project.at("b")), ["four", undefined]],
  ] as const)
    it(`${what} while the folder is read`, async () => {
      const file = project.file("a", "four");
      project.file("b", "next");
      const { fstatSync } = fs;
      const thenChange = (descriptor: number): fs.Stats => {
        const stat = fstatSync(descriptor);
        change(file);
        return stat;
      };
      mock.method(fs, "fstatSync", thenChange, { times: 1 });
      using snapshot = await takeSnapshot(project.path, [], undefined);
      const files = await packed(snapshot);
      assert.deepEqual([files["copy/a"], files["copy/b"]], expected);
      project.file("a", expected[0]);
      assert.deepEqual(snapshot.manifest, await manifestOf(project.path));
    });

  it("is not made of the kernel's files, unless they are a secret or in the project", () => {
    const mounts = [
      { source: "/sys/fs" },
      { source: "/system" },
      { source: "/run/key", isSecret: true as const },
      { source: "/run/media/project/conf" },
    ];
    assert.deepEqual(
      mounts.map((one) => needsCopy({ ...one, target: "/t", readOnly: true }, "/run/media/project")),
      [false, true, true, true],
    );
  });

  it("is made of each outermost folder, in which the other mounts are paths", () => {
    for (const name of ["data/logs/a", "data2/a"]) project.file(name, "");
    symlinkSync("data/logs", project.at("link"));
    const tops = outermost(["link", "data/logs", "data2", "data"].map((name) => project.at(name)));
    assert.deepEqual(tops, [project.at("data"), project.at("data2")]);
    const copies = tops.map((top, i) => ({ top, volume: "", path: `/copy${i}` }));
    assert.deepEqual(
      ["link/a", "data", "data2/a", "other"].map((name) => pathInCopies(project.at(name), copies)),
      ["/copy0/logs/a", "/copy0", "/copy1/a", undefined],
    );
  });

  it("keeps its path unless what the nodes mount has changed", async () => {
    const pathNow = async (): Promise<string> => {
      const manifest = [...(await manifestOf(project.path))];
      const agents = [{ mounts: [{ source: project.at("etc/conf"), target: "/conf", readOnly: true }] }];
      const cluster = { name: "c", masters: {}, agents } as unknown as Parameters<typeof planCopies>[0];
      return planCopies(cluster, [
        { top: project.path, volume: "sent", mountpoint: "/v/sent/_data", manifest },
      ])[0]!.path;
    };
    project.file("etc/conf/a", "1");
    const first = await pathNow();
    assert.match(first, /^\/v\/c-copy-\w+\/_data\/copy$/);
    project.file("etc/other", "1");
    assert.equal(await pathNow(), first);
    project.file("etc/conf/a", "2");
    const second = await pathNow();
    chmodSync(project.at("etc"), 0o700);
    assert.equal(new Set([first, second, await pathNow()]).size, 3);
  });
});

describe("the differences between a test's files and its cluster's copy", () => {
  const project = useScratch();
  const machine = useFakeMachine();
  beforeEach(() => (machine.hasImages = true));
  const watch = (): ReturnType<typeof watchCopy> =>
    watchCopy({ top: "", volume: "v", path: "" }, quietOptions);
  const edit =
    (...names: string[]) =>
    (): void =>
      names.forEach((name) => project.file(name, "new"));
  const remove = (name: string) => (): void => rmSync(project.at(name), { recursive: true });
  const relink = (): void => {
    rmSync(project.at("current"));
    symlinkSync("other", project.at("current"));
  };
  const nothing = (): void => undefined;
  const table: readonly (readonly [string, () => void, string, Partial<Differences>])[] = [
    ["an edited file that the cluster read", edit("jobs/a.sh"), "Rjobs/a.sh", { outdated: ["jobs/a.sh"] }],
    ["a deleted file that it read", remove("jobs/a.sh"), "Rjobs/a.sh", { outdated: ["jobs/a.sh"] }],
    ["a deleted folder in one that it listed", remove("jobs"), "L", { outdated: ["jobs"] }],
    [
      "a new file in a folder that it listed",
      edit("jobs/b.sh"),
      "Ljobs",
      { outdated: ["jobs/b.sh"], unsent: ["jobs/b.sh"] },
    ],
    ["a new folder elsewhere as merely unsent", edit("dist/b.sh"), "Ljobs", { unsent: ["dist"] }],
    ["a link with another target", relink, "", { outdated: ["current"] }],
    ["any edit if events were lost", edit("test.log"), "?", { outdated: ["test.log"] }],
    ["any new file if events were lost", edit("b.sh"), "?", { outdated: ["b.sh"], unsent: ["b.sh"] }],
    ["a file that the cluster wrote", nothing, "F Wtest.log Wnew", { unseen: ["new", "test.log"] }],
    ["a folder that it created", nothing, "F Fnew", { unseen: ["new"] }],
    ["a file that it deleted", nothing, "Djobs/a.sh Dtemporary", { unseen: ["jobs/a.sh"] }],
    [
      "no file that was written again as it was",
      () => void project.file("jobs/a.sh", "old"),
      "Rjobs/a.sh",
      {},
    ],
    ["no log that only the test wrote", edit("test.log"), "Rjobs/a.sh L", {}],
    ["no new cache", edit(".pytest_cache/a"), "L", {}],
    ["no new log or report", edit("run.log", "log/a", "my_cache_dir/a", "my-coverage.info"), "L", {}],
    ["no log that was deleted", remove("test.log"), "L", {}],
    [
      "files whose names only resemble those",
      edit("a.login", "catalog", "logic"),
      "",
      { unsent: ["a.login", "catalog", "logic"] },
    ],
    ["no bytecode", edit("__pycache__/a.pyc"), "R__pycache__/a.pyc W__pycache__/b.pyc", {}],
    ["no JUnit file of the test", edit("jobs/a.xml"), "Ljobs", {}],
    [
      "no new folder of JUnit files and other reports",
      edit("out/junit/a.xml", "out/junit/a.txt", "out/it/b.xml"),
      "L",
      {},
    ],
    [
      "a build beside such a folder",
      edit("out/junit/a.xml", "out/app.jar"),
      "L",
      { outdated: ["out"], unsent: ["out"] },
    ],
    ["a new file beside a JUnit file", edit("jobs/a.xml", "jobs/b.sh"), "", { unsent: ["jobs/b.sh"] }],
    ["no JUnit file of the cluster, nor its folders", nothing, "F Fout Fout/junit Wout/junit/a.xml", {}],
    ["a file that the cluster wrote beside one", nothing, "Fout Wout/a.xml Wout/b", { unseen: ["out/b"] }],
    ["no mount point", nothing, "Fvendor Fvendor/modules Wkey", {}],
  ];
  for (const [what, change, records, expected] of table)
    it(`include ${what}`, async () => {
      for (const name of ["jobs/a.sh", "test.log", "__pycache__/a.pyc"]) project.file(name, "old");
      symlinkSync("jobs", project.at("current"));
      const sent = { top: project.path, manifest: [...(await manifestOf(project.path))] };
      change();
      machine.on(/^docker run .*--volume v:\/from:ro .*perl/s, {
        stdout: `ready ${records} `.replaceAll(" ", "\0"),
      });
      const use = await (await watch())();
      assert.deepEqual(
        await differencesOf(sent, use, ["vendor/modules", "key"], (name) => name.endsWith(".xml")),
        {
          ...{ outdated: [], unsent: [], unseen: [] },
          ...expected,
        },
      );
    });

  it("are unknown if the watch cannot start, or fails later", async () => {
    machine.fail(/^docker run /, "no perl");
    await assert.rejects(watch(), /no perl/);
    machine.on(/^docker run /, { code: 137, stdout: "ready\0", stderr: "killed" });
    await assert.rejects(await watch(), /killed/);
  });
});

describe("what we read from another machine", () => {
  const fake = useFakeMachine();

  async function connectTo(stdout: string): Promise<MachineConnection> {
    fake.onHost = () => ({ stdout });
    const link = await SshLink.open({ key: "far", login: sshTarget().hosts[0]!.login });
    return MachineConnection.over(Object.assign(link, { sockets: { folder: fake.path } }), { name: "far" });
  }

  it("keeps its clusters away from its routes, its name server and the way back to us", async () => {
    const { machine } = await connectTo(
      "client 10.200.0.7\nnameserver 10.193.0.2\nnameserver ::1\nMain:\n  |-- 10.192.0.0\n     /20 link UNICAST\n",
    );
    assert.deepEqual(
      onMachine(machine, machineRanges).map(({ cidr }) => cidr),
      ["10.192.0.0/20", "10.200.0.7/32", "10.193.0.2/32"],
    );
  });

  for (const [route, client, address] of [
    ["a direct route", "192.0.2.7", "192.0.2.7"],
    ["a router that translates addresses", "198.51.100.1", ""],
    ["a forwarded port", "127.0.0.1", ""],
    ["IPv6", "2001:db8::7", ""],
  ] as const)
    it(`has ${address === "" ? "no address" : "the address of ssh"} for this machine with ${route}`, async () => {
      replace(os, "networkInterfaces", () => ({
        lo: [{ address: "127.0.0.1", family: "IPv4", internal: true }],
        eth0: [
          { address: "192.0.2.7", family: "IPv4", internal: false },
          { address: "2001:db8::7", family: "IPv6", internal: false },
        ],
      }));
      assert.equal((await connectTo(`client ${client}\nnameserver 192.0.2.7\n`)).machine.callerIp, address);
    });

  it("has its idle time and free memory", async () => {
    const connection = await connectTo("cpu  10 0 5 80 5 0 0 0 3 0\nMemAvailable:    2048 kB\n");
    assert.deepEqual(await connection.sample(), { ticks: { all: 100, idle: 80 }, freeMemory: 2 ** 21 });
  });
});
