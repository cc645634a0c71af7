// A test command that runs a task for the isolator posix/rlimits. Given an image, it also starts a Docker task in HOST
// and in BRIDGE mode, checks that both answer at their agent's address, and leaves them running.
import assert from "node:assert/strict";
import { TestScheduler } from "../../helpers/scheduler";
import { until } from "../../helpers/until";

const seconds = 300;

const dockerTasks = [
  { network: "HOST", outer: 31_000, inner: 31_000 },
  { network: "BRIDGE", outer: 31_001, inner: 80 },
];

const greeter = (port: number): string =>
  String.raw`exec perl -MIO::Socket::INET -e '$SIG{TERM} = sub { exit };
    $s = IO::Socket::INET->new(LocalPort => ${port}, Listen => 9);
    while ($c = $s->accept) { sysread $c, $_, 999; print $c "HTTP/1.0 200 OK\r\n\r\n$ENV{MESOS_SANDBOX}"; close $c }'`;

async function main(image: string | undefined): Promise<void> {
  const master = process.env.MESOS_MATRIX_MASTER ?? "";
  const [host = "", port] = master.split(":");
  using scheduler = await TestScheduler.subscribe({ host, port: Number(port) }, { failover_timeout: 3600 });
  const reached = (id: string, wanted: string): Promise<true> =>
    until(
      `${id} in ${wanted}`,
      () => {
        const own = scheduler.updates.filter(({ task_id }) => task_id.value === id);
        for (const { state, message } of own) assert.match(state, /STARTING|RUNNING|FINISHED/, message);
        return own.some(({ state }) => state === wanted) || undefined;
      },
      seconds,
    );

  const { slaves } = (await (await fetch(`http://${master}/slaves`)).json()) as { slaves: { pid: string }[] };
  const [, agent = ""] = /@(.*):/.exec(slaves[0]?.pid ?? "") ?? [];
  for (const { network, outer, inner } of image === undefined ? [] : dockerTasks) {
    const port_mappings = network === "HOST" ? [] : [{ host_port: outer, container_port: inner }];
    await scheduler.launch(network, greeter(inner), 0.1, {
      container: { type: "DOCKER", docker: { image, network, port_mappings } },
      resources: [
        { name: "cpus", type: "SCALAR", scalar: { value: 0.1 } },
        { name: "mem", type: "SCALAR", scalar: { value: 32 } },
        { name: "ports", type: "RANGES", ranges: { range: [{ begin: outer, end: outer }] } },
      ],
    });
    await reached(network, "TASK_RUNNING");
    const ask = (): Promise<string | undefined> =>
      fetch(`http://${agent}:${outer}`, { signal: AbortSignal.timeout(10_000) })
        .then((answer) => answer.text())
        .catch(() => undefined);
    // A task has its sandbox at this path only if it has a container of its own.
    assert.equal(await until(`an answer from ${network}`, ask, seconds), "/mnt/mesos/sandbox");
  }

  // Run this task last, because its resources come back in an offer of their own, which has no ports.
  const rlimit_info = { rlimits: [{ type: "RLMT_NOFILE", soft: 99, hard: 99 }] };
  await scheduler.launch("limit", 'test "$(ulimit -n)" = 99', 0.1, {
    container: { type: "MESOS", rlimit_info },
  });
  await reached("limit", "TASK_FINISHED");
}

void main(process.argv[2]);
