import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { findingsText } from "../../../automation/doctor/doctor";
import { packageRoot } from "../../../core/system/paths";
import { warning, type DoctorFinding } from "../../../automation/doctor/finding";
import { judgeMachine } from "../../../automation/doctor/findings";
import { imagesCheck } from "../../../automation/doctor/trial";
import { inspectMachine, type EngineSummary, type Machine } from "../../../automation/doctor/machine";
import { setUpCommand } from "../../../core/system/set-up-command";

const manifest = JSON.parse(readFileSync(path.join(packageRoot, "package.json"), "utf8")) as Readonly<
  Record<"dependencies" | "devDependencies", Readonly<Record<string, string>>>
>;
const dependencies = { ...manifest.dependencies, ...manifest.devDependencies };

const engine: EngineSummary = {
  version: "20.10.24+dfsg1",
  api: "1.41",
  oldestApi: "1.12",
  os: "linux",
  architecture: "x86_64",
  cgroup: "v1",
  storage: "overlay2",
  root: "/var/lib/docker",
  forwarding: true,
};

const podman = { version: "5.8.6", podman: { systemd: true } };

const machine: Machine = {
  platform: "linux",
  node: "26.15.1",
  client: "20.10.24",
  engine,
  noEngine: undefined,
  pulumi: "3.280.0",
  // The plugin versions that this package's SDKs require.
  plugins: Object.fromEntries(
    ["docker", "command", "gcp", "tls"].map((name) => [name, [dependencies[`@pulumi/${name}`] ?? ""]]),
  ),
  fetchesPlugins: false,
  ssh: true,
  compose: true,
  bootOptions: "update-grub",
  memory: 8 * 2 ** 30,
  disks: [{ what: "Docker's data", folder: "/var/lib/docker", free: 50 * 2 ** 30 }],
  limits: { "fs.inotify.max_user_instances": 1024, "kernel.pid_max": 4194304 },
  openFiles: 1048576,
};

const findingsFor = (change: Partial<Machine>): DoctorFinding[] =>
  judgeMachine({ ...machine, ...change }).filter(({ level }) => level !== "ok");
const findingsForEngine = (change: Partial<EngineSummary>): DoctorFinding[] =>
  findingsFor({ engine: { ...engine, ...change } });

/**
 * The test cases for `doctor`. Each case lists the name of a check, the expected severity, the findings for a faulty
 * machine, the expected message, and the findings for a similar machine without that fault.
 */
const scenes: readonly [
  check: string,
  level: DoctorFinding["level"],
  DoctorFinding[],
  RegExp,
  DoctorFinding[],
][] = [
  ["pulumi", "block", findingsFor({ pulumi: undefined }), /setup\.js/, findingsFor({ pulumi: "3.207.0" })],
  ["pulumi", "block", findingsFor({ pulumi: "3.206.0" }), /3\.207\.0 or newer/, []],
  [
    "plugin-command",
    "block",
    findingsFor({ plugins: { docker: ["5.2.0"], command: ["4.23.0"] } }),
    /4\.23\.0 only/,
    [],
  ],
  [
    "plugin-docker",
    "warn",
    findingsFor({ plugins: { command: ["1.2.1"] }, fetchesPlugins: true }),
    /pulumi plugin install resource docker 5\.2\.0/,
    [],
  ],
  [
    "plugin-gcp",
    "warn",
    findingsFor({ plugins: { docker: ["5.2.0"], command: ["1.2.1"] } }),
    /target: gcp needs it.* resource gcp 10/,
    findingsFor({ plugins: { docker: ["5.2.0"], command: ["1.2.1"] }, fetchesPlugins: true }),
  ],
  ["docker-client", "block", findingsFor({ client: undefined, engine: undefined }), /no docker client/, []],
  [
    "docker-engine",
    "block",
    findingsFor({
      engine: undefined,
      noEngine: "cannot connect",
      engineChoice: { text: "DOCKER_HOST is unix:///gone", undo: "unset DOCKER_HOST" },
    }),
    /DOCKER_HOST is unix:\/\/\/gone/,
    [],
  ],
  [
    "docker-engine",
    "block",
    findingsFor({ engine: undefined, noEngine: "permission denied" }),
    /permission denied/,
    [],
  ],
  ["docker-engine", "block", findingsForEngine({ os: "windows" }), /docker context/, []],
  // `doctor` warns about Docker Engine 29.3 and newer, unless the engine is set to accept older API versions.
  [
    "docker-api",
    "warn",
    findingsForEngine({ oldestApi: "1.40" }),
    /API 1\.40/,
    findingsForEngine({ version: "29.0.0", oldestApi: "1.24" }),
  ],
  [
    "cgroup",
    "warn",
    findingsForEngine({ cgroup: "v2" }),
    /FORCE=1.*update-grub/,
    findingsForEngine({ cgroup: undefined }),
  ],
  [
    "cgroup",
    "warn",
    findingsFor({ engine: { ...engine, cgroup: "v2" }, bootOptions: "grubby" }),
    /grubby --update.*FORCE=1/,
    [],
  ],
  [
    "engine-size",
    "warn",
    findingsForEngine({ cpus: 2, memory: 2 ** 30 }),
    /at least 2 GiB/,
    findingsForEngine({ cpus: 2, memory: 1.9 * 2 ** 30 }),
  ],
  ["docker-client", "block", findingsFor({ podmanClient: true }), /docker-cli.*DOCKER_HOST/, []],
  [
    "podman-systemd",
    "warn",
    findingsForEngine({ ...podman, rootless: true, podman: { systemd: false } }),
    /health checks.*Docker tasks.*leader-freezes.* --user enable/,
    findingsForEngine(podman),
  ],
  [
    "podman-rootless",
    "warn",
    findingsForEngine({ ...podman, rootless: true }),
    /not recorded.*root's Podman/s,
    findingsForEngine(podman),
  ],
  [
    "podman-version",
    "warn",
    findingsForEngine({ ...podman, version: "4.9.4-rhel" }),
    /5\.8/,
    findingsForEngine(podman),
  ],
  ["selinux", "warn", findingsForEngine({ selinux: true }), /never run.*chcon/s, findingsForEngine({})],
  ["ip-forwarding", "warn", findingsForEngine({ forwarding: false }), /sysctl/, []],
  ["ssh", "warn", findingsFor({ ssh: false }), /openssh-client/, []],
  ["compose", "warn", findingsFor({ compose: false }), /docker-compose-plugin/, []],
  ["memory", "block", findingsFor({ memory: 2 ** 29 }), /1\.1 GiB/, findingsFor({ memory: 2 * 2 ** 30 })],
  ["memory", "warn", findingsFor({ memory: 2 ** 30 }), /docker ps/, []],
  [
    "disk-data",
    "block",
    findingsFor({ disks: [{ what: "Docker's data", folder: "/x", free: 2 ** 28 }] }),
    /docker system prune/,
    findingsFor({ disks: [{ what: "Docker's data", folder: "/x", free: 4 * 2 ** 30 }] }),
  ],
  [
    "disk-files",
    "warn",
    findingsFor({ disks: [{ what: "temporary files", folder: "/tmp", free: 2 ** 30 }] }),
    /du -xh/,
    [],
  ],
  [
    "fs.inotify.max_user_instances",
    "warn",
    findingsFor({ limits: { "fs.inotify.max_user_instances": 128 } }),
    /sysctl -w fs\.inotify\.max_user_instances=256/,
    findingsFor({ limits: { "fs.inotify.max_user_instances": 256 } }),
  ],
  ["open-files", "warn", findingsFor({ openFiles: 256 }), /ulimit/, findingsFor({ openFiles: 1024 })],
];

describe("mesos-matrix doctor", () => {
  it("finds no problem on a machine that meets all requirements", () => {
    assert.deepEqual(findingsFor({}), []);
    assert.match(
      findingsText(judgeMachine(machine)),
      /clusters can start here; 0 of \d+ checks gave a warning\n$/,
    );
  });

  for (const [i, [check, level, findings, words, silent]] of scenes.entries()) {
    it(`reports a failed "${check}" check with severity "${level}" (case ${i + 1})`, () => {
      const found = findings.find((one) => one.check === check);
      assert.ok(found !== undefined, JSON.stringify(findings));
      assert.equal(found.level, level);
      assert.match(`${found.what} ${found.why} ${found.mend}`, words);
      assert.ok(found.why.length > 10);
      assert.ok(!silent.some((one) => one.check === check));
    });
  }

  it("never suggests a command that would overwrite the Docker engine's settings", () => {
    const all = scenes.flatMap(([, , findings]) => findings.map(({ mend }) => mend));
    assert.ok(all.length > 0);
    for (const mend of all) assert.doesNotMatch(mend, /> *\S*daemon\.json/);
  });

  it("ends with a summary of the problems that must be fixed", () => {
    const text = findingsText(judgeMachine({ ...machine, pulumi: undefined }));
    assert.match(
      text,
      /^✗ there is no Pulumi CLI\n {4}every cluster is a Pulumi stack\n {4}\$ node packages\/toolchain\/setup\.js$/m,
    );
    assert.match(text, /no cluster can start here: 1 of \d+ checks failed\n$/);
  });

  it("prints the build error if the default images fail to build", () => {
    const text = findingsText([
      warning(imagesCheck, "no images", "step 2 failed\n  \u001b[31mE: no network", ""),
    ]);
    assert.match(text, /^ {4}step 2 failed\n {6}\S*E: no network$/m);
    assert.ok(!text.includes("\u001b"));
    assert.match(text, /clusters can start here only from images that you provide;/);
  });

  it("reads the Node version, memory and disks of this machine", async () => {
    const { node, memory, disks } = await inspectMachine();
    assert.equal(node, process.versions.node);
    assert.ok(memory > 0 && disks.length > 0);
  });
});

describe("the set-up command in a remedy", () => {
  it("finds the set-up from a folder outside the clone", () => {
    const script = execSync(setUpCommand("/").replace(/^node/, "ls"), { cwd: "/", encoding: "utf8" });
    assert.match(script, /toolchain\/setup\.js$/m);
  });
});
