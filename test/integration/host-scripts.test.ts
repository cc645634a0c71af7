import assert from "node:assert/strict";
import {
  asRoot,
  asUser,
  checkVariables,
  firewallVariables,
  prepareVariables,
  script,
  type ScriptName,
  sshPort,
} from "../../core/hosts/script";
import { succeeds } from "../helpers/harness";
import { Lab } from "../lab/lab";
import { finish, run, type Finished } from "../lab/run";
import { closedPorts, listeners, openPorts } from "../lab/ports";
import { needsCgroupV1, needsLab } from "../helpers/needs";
import { eventually } from "../helpers/mesos";
import type { FirewallPlan, HostNeeds } from "../../core/model/plan";

const needs: HostNeeds = { cgroupV1: false, engineBelow: undefined };

needsLab.describe("host preparation", () => {
  let lab: Lab;
  /**
   * Host 1 is a minimal Debian system, host 2 has a user without Docker access, and host 3 has a full disk.
   */
  const bare = 1;
  const user = 2;
  const full = 3;

  before(async () => {
    lab = await Lab.start([{ docker: false }, { user: "jane" }, { dockerDisk: 64 }]);
  });
  after(async () => {
    await lab[Symbol.asyncDispose]();
  });

  const shell = (host: number, login: string, command: string, input: string): Promise<Finished> =>
    finish(
      [
        ...["ssh", "-i", lab.identity, "-o", "BatchMode=yes", "-o", `UserKnownHostsFile=${lab.knownHosts()}`],
        `${login}@${lab.host(host).address}`,
        command,
      ],
      { input, seconds: 240 },
    );
  const runScript = (
    host: number,
    command: string,
    name: ScriptName,
    variables: Record<string, string>,
    login = "root",
  ): Promise<Finished> => shell(host, login, command, script([name], variables));

  const check = (
    host: number,
    change: { needs?: HostNeeds; prepare?: boolean; firewall?: boolean; now?: number; login?: string } = {},
  ): Promise<Finished> => {
    const login = change.login ?? "root";
    const variables = checkVariables(
      { name: `h${host}`, user: login, needs: change.needs ?? needs },
      { prepare: change.prepare ?? false, firewall: change.firewall ?? true, now: change.now },
    );
    return runScript(host, asUser(), "check", variables, login);
  };
  const prepare = (
    host: number,
    step: "prepare" | "undo",
    login = "root",
    wants = needs,
  ): Promise<Finished> =>
    runScript(
      host,
      asRoot(step),
      "prepare",
      prepareVariables({ name: `h${host}`, user: login, needs: wants }, "demo"),
    );
  const limits = async (): Promise<string[]> =>
    (await lab.host(bare).must("sshd", "-T")).split("\n").filter((line) => /^max(?:sess|start)/.test(line));
  const now = (): number => Math.round(Date.now() / 1000);

  it("reports no problems on a host that meets all requirements", async () => {
    assert.deepEqual(await check(user, { now: now() }), { code: 0, stdout: "", stderr: "" });
  });

  it("suggests installing Docker or setting `prepare: true` if Docker is missing", async () => {
    const { code, stderr } = await check(bare);
    assert.equal(code, 1);
    assert.equal(
      stderr,
      "h1: Docker is not installed; install Docker (Debian: apt-get install docker.io), or write prepare: true\n",
    );
    const preparing = await check(bare, { prepare: true });
    assert.deepEqual([preparing.code, preparing.stderr], [0, ""]);
    assert.equal(preparing.stdout, "h1: will install Docker from Debian's packages\n");
  });

  it("names the operating system if it is unsupported", async () => {
    const release = await lab.host(bare).must("cat", "/etc/os-release");
    lab.host(bare).write("/etc/os-release", 'PRETTY_NAME="Alpine Linux v3.19"\nID=alpine\n');
    try {
      assert.match(
        (await check(bare, { prepare: true })).stderr,
        /^h1: Docker is not installed, and prepare: true knows only Debian, not Alpine Linux v3\.19; install Docker/,
      );
      const { code, stderr } = await prepare(bare, "prepare");
      assert.deepEqual([code, stderr], [1, "h1: prepare: true knows only Debian, not Alpine Linux v3.19\n"]);
    } finally {
      lab.host(bare).write("/etc/os-release", release);
    }
  });

  it("reports missing Docker access and missing root access separately", async () => {
    const { code, stderr } = await check(user, { login: "jane" });
    assert.equal(code, 1);
    const [socket, root, ...others] = stderr.trim().split("\n");
    assert.match(socket ?? "", /^h2: the user jane may not use Docker's socket; .*usermod -aG docker jane/);
    assert.match(root ?? "", /^h2: the user jane may not become root .*firewall: unmanaged/);
    assert.deepEqual(others, []);
    assert.match(
      (await check(user, { login: "jane", prepare: true, firewall: false })).stderr,
      /jane may not use Docker's socket, and jane may not become root without a password, which prepare: true needs/,
    );
  });

  it("reports the size of a clock offset", async () => {
    const behind = await check(user, { now: now() + 7200 });
    assert.match(behind.stderr, /^h2: the clock is 7[12]\d\d s behind; set it/);
    lab.host(user).write("/usr/local/bin/date", "#!/bin/sh\necho 4102444800\n", 0o755);
    try {
      const { code, stderr } = await check(user, { now: now() });
      assert.equal(code, 1);
      assert.match(stderr, /^h2: the clock is \d{9,} s ahead/);
    } finally {
      await lab.host(user).must("rm", "/usr/local/bin/date");
    }
  });

  it("reports which disk is full and how much space is needed", async () => {
    const { code, stderr } = await check(full);
    assert.equal(code, 1);
    assert.match(stderr, /^h3: the disk is full: \/var\/lib\/docker has \d\d? MB left, .* need 1024/);
  });

  it("rejects a Docker version that cannot run the images", async () => {
    const { code, stderr } = await check(user, { needs: { cgroupV1: false, engineBelow: 20 } });
    assert.equal(code, 1);
    assert.match(stderr, /^h2: Docker 20\.10\S* cannot run the images .* need an engine before 20;/);
  });

  it("installs Docker and configures sshd on the first run only", async () => {
    // Add an unreachable apt source, like the old Debian backports that cloud images still list.
    lab.host(bare).write("/etc/apt/sources.list.d/gone.list", "deb file:/nonexistent gone main\n");
    await succeeds(prepare(bare, "prepare"));
    assert.equal((await check(bare)).code, 0);
    assert.deepEqual(await limits(), ["maxsessions 100", "maxstartups 100:30:200"]);
    const touched = (): Promise<string> =>
      lab.host(bare).must("find", "/etc", "/usr", "-newer", "/run/mark", "-type", "f");
    await lab.host(bare).must("touch", "/run/mark");
    const second = await prepare(bare, "prepare");
    assert.deepEqual([second.code, second.stderr, await touched()], [0, "", ""]);
    assert.equal((await prepare(bare, "undo")).code, 0);
    assert.deepEqual(await limits(), ["maxsessions 10", "maxstartups 10:30:100"]);
    assert.equal(await lab.host(bare).must("ls", "/etc/ssh/sshd_config.d"), "");
  });

  it("adds the user to the docker group", async () => {
    assert.equal((await prepare(user, "prepare", "jane", needs)).code, 0);
    assert.deepEqual(await check(user, { login: "jane", firewall: false }), {
      code: 0,
      stdout: "",
      stderr: "",
    });
    assert.equal((await prepare(user, "undo", "jane", needs)).code, 0);
  });

  it("leaves no sshd config file behind if preparation fails", async () => {
    const host = lab.host(full);
    const files = (): Promise<string> => host.must("ls", "/etc/ssh/sshd_config.d");
    // Preparation will fail, because a lab host has no boot loader to configure for cgroup v1.
    await host.must("sh", "-c", "umount -R /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup");
    const unbootable = await prepare(full, "prepare", "root", { cgroupV1: true, engineBelow: undefined });
    assert.deepEqual([unbootable.code, await files()], [1, ""]);
    assert.match(unbootable.stderr, /^h3: this cluster needs cgroup v1, and only grub's boot options/m);
    host.write("/etc/ssh/sshd_config.d/50-own.conf", "NoSuchOption yes\n");
    const broken = await prepare(full, "prepare");
    assert.deepEqual([broken.code, await files()], [1, "50-own.conf\n"]);
    assert.match(broken.stderr, /NoSuchOption[^]*^h3: sshd does not take its configuration any more/m);
  });

  needsCgroupV1.it("blocks logins until the host has rebooted with cgroup v1 enabled", async () => {
    const host = lab.host(user);
    // Simulate a kernel that booted with only cgroup v2. A lab host has no boot loader, and always boots with
    // cgroup v1.
    await host.must("sh", "-c", "umount -R /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup");
    host.write("/usr/sbin/update-grub", "#!/bin/sh\ncat /etc/default/grub.d/* >/boot-options\n", 0o755);
    const wants: HostNeeds = { cgroupV1: true, engineBelow: undefined };
    assert.match(
      (await check(user, { needs: wants })).stderr,
      /^h2: this cluster needs cgroup v1, and .* cgroup v2;/,
    );
    assert.match(
      (await check(user, { needs: wants, prepare: true })).stdout,
      /^h2: will set the boot option for cgroup v1 and reboot once\n$/,
    );
    assert.equal((await prepare(user, "prepare", "root", wants)).code, 0);
    assert.match(await host.must("cat", "/boot-options"), /systemd\.unified_cgroup_hierarchy=0/);
    // A marker file in /run shows whether the host has rebooted, because a reboot clears /run.
    const since = async (mark: string): Promise<boolean> =>
      (await host.exec(["ls", `/run/${mark}`])).code === 0;
    await host.must("touch", "/run/before");
    await succeeds(runScript(user, asRoot(sshPort), "reboot", { MM_HOST: "h2" }));
    const seen = await eventually("a successful login", 180, async () => {
      const tried = await runScript(user, asUser(), "rebooted", { MM_HOST: "h2" });
      return tried.code === 255 ? undefined : tried;
    });
    assert.deepEqual(seen, { code: 0, stdout: "", stderr: "" }, "a login succeeds only after the reboot");
    assert.equal(await since("before"), false);
    await host.must("touch", "/run/after");
    const again = await runScript(user, asRoot(sshPort), "reboot", { MM_HOST: "h2" });
    assert.equal(again.code, 0);
    const inspected = await eventually("a response from the engine", 60, async () => {
      const found = await check(user, { needs: wants });
      return found.stderr.includes("engine does not answer") ? undefined : found;
    });
    assert.equal(inspected.code, 0, inspected.stderr);
    assert.equal(await since("after"), true, "one reboot is enough");
  });

  describe("the host firewall", () => {
    const control = 8099;
    const plan = (): FirewallPlan => ({
      host: "h2",
      chain: "mesos-test",
      peers: [lab.host(user).address, lab.host(bare).address],
      ports: [
        [2181, 2181],
        [5050, 5051],
        [31000, 31999],
      ],
    });
    const rules = async (host: number): Promise<string> =>
      // Ignore empty tables, because the kernel creates a table on first use.
      `${await lab.host(host).must("iptables-save")}${await lab.host(host).must("ip6tables-save")}`
        .replace(/^[#:].*\n/gm, "")
        .replace(/^\*\w+\nCOMMIT\n/gm, "");
    const apply = (): Promise<Finished> =>
      runScript(user, asRoot("apply", sshPort), "firewall", firewallVariables(plan(), "h2"));
    const remove = (): Promise<Finished> =>
      runScript(user, asRoot("remove"), "firewall", firewallVariables(plan(), "h2"));
    const cluster = [2181, 5050, 5051, 31005, 40000];
    /**
     * Returns a host's IPv6 link-local address, which is assigned automatically and reachable from the whole
     * network.
     */
    const linkLocal = async (host: number): Promise<string> => {
      const shown = await lab
        .host(host)
        .must("ip", "-6", "-o", "addr", "show", "dev", "eth0", "scope", "link");
      return `${/inet6 ([^/]+)/.exec(shown)?.[1] ?? ""}%eth0`;
    };

    it("blocks outside machines from all ports except SSH and those explicitly opened", async () => {
      const before = await rules(user);
      const outside = lab.network.outsider();
      const { address } = lab.host(user);
      await using opened = await listeners(lab.network.hostNamespace(user), [...cluster, control]);
      assert.ok(opened);
      const used = [22, ...cluster, control].sort((a, b) => a - b);
      assert.deepEqual(await openPorts(outside, address, used), used);

      await succeeds(apply());
      assert.deepEqual(await openPorts(outside, address), [22, control]);
      const peer = lab.network.hostNamespace(bare);
      assert.deepEqual(await closedPorts(peer, address, cluster), []);
      assert.deepEqual(await closedPorts(lab.network.hostNamespace(user), address, cluster), []);
      assert.deepEqual(await closedPorts(lab.network.hostNamespace(user), "127.0.0.1", cluster), []);

      assert.match(await lab.host(user).must("ip6tables-save"), /^:mesos-test-bar /m);
      const link = await linkLocal(user);
      const probe = (port: number, seconds: number): Promise<Finished> => {
        const connect = ["timeout", `${seconds}`, "bash", "-c", `exec 3<>/dev/tcp/${link}/${port}`];
        return finish(["ip", "netns", "exec", peer, ...connect]);
      };
      // Open ports get as long as over IPv4, since a busy machine can stall for seconds.
      for (const port of [22, control]) await succeeds(probe(port, 30));
      const tried = await Promise.all(cluster.map((port) => probe(port, 5)));
      const open = cluster.filter((_, i) => tried[i]?.code === 0);
      assert.deepEqual(open, [], "the cluster's ports are closed over IPv6");

      const once = await rules(user);
      assert.equal((await apply()).code, 0);
      assert.equal(await rules(user), once, "a second run changes nothing");
      await succeeds(remove());
      assert.equal(await rules(user), before);
      assert.equal((await lab.host(user).exec(["ls", "/etc/mesos-matrix"])).code, 2);
    });

    it("fails if IPv6 is enabled but cannot be filtered", async () => {
      const host = lab.host(user);
      const program = "/etc/alternatives/ip6tables-restore";
      const off = "net.ipv6.conf.all.disable_ipv6";
      const before = await rules(user);
      const real = (await host.must("readlink", program)).trim();
      await host.must("ln", "-sf", "/bin/false", program);
      try {
        const { code, stderr } = await apply();
        assert.equal(code, 1);
        assert.match(stderr, /^h2: ip6tables cannot close the cluster's ports, .* firewall: unmanaged$/m);
        assert.equal(await rules(user), before);
        run("ip", "netns", "exec", lab.network.hostNamespace(user), "sysctl", "-qw", `${off}=1`);
        const { code: closed, stderr: errorOutput } = await apply();
        assert.equal(closed, 0, errorOutput);
        assert.match(await host.must("iptables-save"), /^:mesos-test-bar /m);
      } finally {
        run("ip", "netns", "exec", lab.network.hostNamespace(user), "sysctl", "-qw", `${off}=0`);
        await host.must("ln", "-sf", real, program);
      }
      assert.equal((await remove()).code, 0);
      assert.equal(await rules(user), before);
    });
  });
});
