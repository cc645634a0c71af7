import assert from "node:assert/strict";
import * as path from "node:path";
import { docker } from "../../core/engine/docker";
import { packagedZookeeper } from "../../core/images/sources/zookeeper";
import { cgroupCrashFlags } from "../../core/mesos/services/zookeeper-java";
import { zookeeperJvmFlags } from "../../core/plan/containers/zookeeper";
import { toolPrograms } from "../helpers/build-tools/sample-project";
import { quietOptions, uniqueName } from "../helpers/harness";
import { needsLinux } from "../helpers/needs";

/**
 * Shows Java the cgroups of a current kernel, whatever this machine has: version 2, and no `memory` in /proc/cgroups.
 * Then it prints the server's answer to `srvr`, if it gets that far, and its log.
 */
const script = `
printf '#subsys_name\\thierarchy\\tnum_cgroups\\tenabled\\ncpu\\t0\\t1\\t1\\ncpuacct\\t0\\t1\\t1\\nblkio\\t0\\t1\\t1\\n' >/tmp/cgroups
mount --bind /tmp/cgroups /proc/cgroups
umount --recursive /sys/fs/cgroup
mount -t cgroup2 -o ro none /sys/fs/cgroup
printf 'dataDir=/data\\nclientPort=2181\\nadmin.enableServer=false\\n' >/conf/zoo.cfg
PATH=/old-java/bin:$PATH sh /opt/mesos-matrix/entrypoint.sh >/tmp/log 2>&1 &
while kill -0 $! && ! grep -q CgroupV2Subsystem /tmp/log; do
  if (exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && timeout 5 grep Mode: <&3); then break; fi
  sleep 0.2
done
cat /tmp/log`;

async function startServer(flags: string): Promise<string> {
  const { id } = await packagedZookeeper(quietOptions);
  const java = path.dirname(toolPrograms("old-java"));
  const name = uniqueName("old-java");
  const options = [
    ...[
      "--name",
      name,
      "--network",
      "none",
      "--cap-add",
      "SYS_ADMIN",
      "--security-opt",
      "apparmor=unconfined",
    ],
    ...["--volume", `${java}:/old-java:ro`, "--env", `JVMFLAGS=${flags}`, "--entrypoint", "bash"],
  ];
  try {
    return await docker(["run", ...options, id, "-ec", script], { timeout: 120 });
  } finally {
    await docker(["rm", "--force", "--volumes", name]);
  }
}

needsLinux.describe("ZooKeeper on a Java with JDK-8287073, and the cgroups of Linux 6.12", function () {
  this.timeout(900_000);

  it("crashes without our flags", async () => {
    const output = await startServer(zookeeperJvmFlags.replace(cgroupCrashFlags, ""));
    assert.match(output, /NullPointerException.*\n.*CgroupV2Subsystem\.getInstance/);
    assert.doesNotMatch(output, /Mode:/);
  });

  it("serves clients with them", async () => {
    const output = await startServer(zookeeperJvmFlags);
    assert.match(output, /^Mode: standalone[^]*java\.version=17\.0\.3\b/);
  });
});
