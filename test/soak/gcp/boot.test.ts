// Run these tests with `npm run test:soak gcp-boot`.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import {
  asRoot,
  asUser,
  firewallVariables,
  script,
  sshPort,
  startupVariables,
} from "../../../core/hosts/script";
import { gcpUser, planGcp } from "../../../core/placement/gcp";
import { succeeds } from "../../helpers/harness";
import { inOrder } from "../../helpers/in-order";
import { finish, type Finished, run } from "../../lab/run";
import { gcpTarget } from "../../unit/gcp-fixtures";
import { serveGuests } from "./guest";
import { probe } from "./rig";
import { tools } from "./tools";
import { VirtualMachine } from "./virtual-machine";
import { addresses, rigFolder, Vpc } from "./vpc";

describe("the startup script in a Debian 12 virtual machine", function () {
  const minutes = 30;
  this.timeout((minutes + 1) * 60_000);
  inOrder(this);
  const plan = planGcp(
    "boot",
    gcpTarget({ count: 1 }),
    [],
    { run: "r", cell: "c", expires: undefined },
    true,
  );
  const [machine] = plan.machines;
  assert.ok(machine);
  const port = { device: "tap0", internal: machine.ip, external: "198.51.100.200", tags: [] };
  const file = (name: string): string => path.join(rigFolder(), name);
  let vm: VirtualMachine;

  const ssh = (command: string, input = ""): Promise<Finished> => {
    const options = [
      "BatchMode=yes",
      "ConnectTimeout=20",
      "ServerAliveInterval=20",
      `UserKnownHostsFile=${file("known")}`,
    ];
    const login = ["-F", "none", "-i", file("login"), ...options.flatMap((one) => ["-o", one])];
    return finish(["ssh", ...login, `${gcpUser}@${port.external}`, command], { input, seconds: 300 });
  };
  const must = async (command: string, input?: string): Promise<string> => {
    const stdout = await succeeds(ssh(command, input));
    return stdout.trim();
  };
  const until = async (command: string): Promise<void> => {
    const deadline = Date.now() + minutes * 60_000;
    while ((await ssh(command)).code !== 0) {
      assert.ok(
        Date.now() < deadline,
        `timed out on ${command}; the console ends with\n${vm.console.slice(-3000)}`,
      );
      await pause(3000);
    }
  };
  const boots = (): number => vm.console.split("Linux version ").length - 1;

  before(async () => {
    for (const key of ["login", "host"]) run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file(key));
    writeFileSync(file("known"), `${port.external} ${readFileSync(file("host.pub"), "utf8")}`);
    const attributes = {
      "ssh-keys": `${gcpUser}:${readFileSync(file("login.pub"), "utf8")}`,
      "startup-script": script(["startup", "prepare"], startupVariables(plan, machine)),
      "mesos-matrix-host-key": readFileSync(file("host"), "utf8"),
    };
    await serveGuests(() => ({ name: machine.name, attributes }), tools.boot);
    const vpc = new Vpc();
    // Allow all traffic in the VPC, so that only the machine's own firewall can block a port.
    vpc.enforce([{ sourceRanges: [addresses.user], allowed: [{ IPProtocol: "all" }] }]);
    vm = new VirtualMachine(machine.name, vpc, port);
    await vm.start();
  });
  after(() => vm.stop());

  it("installs Docker and reboots the machine with cgroup v1 enabled", async () => {
    await until("true");
    await must(asUser(), script(["started"], { MM_HOST: machine.name }));
    assert.equal(boots(), 2);
    assert.match(
      await must("docker info --format '{{.ServerVersion}} v{{.CgroupVersion}}'"),
      /^20\.10\.\S+ v1$/,
    );
    assert.match(await must("sudo sshd -T"), /^maxsessions 100$/m);
  });

  it("restores the firewall after a reboot, before Docker starts", async () => {
    const ports = (): Promise<string[]> =>
      Promise.all([5049, 5050].map((n) => probe(port.external, n, addresses.user)));
    assert.deepEqual(await ports(), ["closed", "closed"]);
    const rules = { host: "h1", chain: "mesos-boot", peers: [machine.ip], ports: [[5050, 5050] as const] };
    await must(asRoot("apply", sshPort), script(["firewall"], firewallVariables(rules, "h1")));
    const boot = await must("cat /proc/sys/kernel/random/boot_id");
    await ssh("sudo reboot");
    await until(`! grep -q ${boot} /proc/sys/kernel/random/boot_id && test -s /run/mesos-matrix-startup`);
    // Wait for the startup script to finish. Its last step reloads sshd, which briefly refuses connections.
    await until("systemctl show --value -p ActiveState startup-script | grep -qx inactive");

    assert.equal(boots(), 3, "the startup script did not reboot again");
    assert.deepEqual(await ports(), ["closed", "dropped"]);
    const time = async (unit: string, event: string): Promise<number> =>
      Number(await must(`systemctl show --value -p ${event}TimestampMonotonic ${unit}`));
    const closed = await time("mesos-matrix-mesos-boot", "ActiveEnter");
    const docker = await time("docker", "InactiveExit");
    assert.ok(
      closed > 0 && closed < docker,
      `the rules were loaded at ${closed} µs, and Docker started at ${docker} µs`,
    );
  });
});
