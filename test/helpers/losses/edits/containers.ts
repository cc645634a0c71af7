// Edits to the user's containers, and to the services and agents around them.
import { debian } from "../../containers-example";
import type { Chain } from "../chain";
import { agent, db, smallCluster } from "./small-cluster";

/** Compose's keys that mesos-matrix accepts and ignores. */
const ignored = {
  annotations: { team: "data" },
  attach: false,
  blkio_config: { weight: 300 },
  cgroup: "private",
  cpu_count: 1,
  cpu_percent: 50,
  cpu_rt_period: 1000,
  cpu_rt_runtime: 400,
  credential_spec: { file: "login.json" },
  develop: { watch: [] },
  device_cgroup_rules: ["c 1:3 mr"],
  expose: ["5432"],
  external_links: ["cache"],
  gpus: "all",
  ipc: "private",
  isolation: "default",
  mac_address: "02:42:ac:11:65:43",
  mem_swappiness: 10,
  network_mode: "bridge",
  oom_kill_disable: true,
  oom_score_adj: 100,
  pid: "service:db",
  pids_limit: 100,
  post_start: [{ command: "true" }],
  pre_stop: [{ command: "true" }],
  privileged: false,
  pull_policy: "never",
  scale: 1,
  storage_opt: { size: "1G" },
  uts: "host",
  volumes_from: ["db"],
};

/** The keys that Docker gets. */
const passedOn = {
  entrypoint: ["env"],
  command: ["sleep", "1000000"],
  environment: { MODE: "fast", PASSWORD: { secret: { file: "shared/note" } } },
  ports: [{ target: 5432, published: 15432, host_ip: "127.0.0.1", protocol: "tcp", mode: "host" }],
  healthcheck: {
    test: ["CMD", "true"],
    interval: "5s",
    timeout: "30s",
    start_period: "1s",
    start_interval: "1s",
    retries: 5,
    disable: false,
  },
  user: "root",
  restart: "on-failure",
  labels: { team: "data" },
  container_name: "postgres",
  networks: { back: { aliases: ["database"] } },
  logging: { options: { "max-size": "1m" } },
  working_dir: "/srv",
  hostname: "store",
  domainname: "example.org",
  stop_signal: "SIGINT",
  stop_grace_period: "2s",
  stdin_open: true,
  tty: true,
  cap_add: ["NET_ADMIN"],
  cap_drop: ["MKNOD"],
  security_opt: ["no-new-privileges"],
  group_add: ["mail"],
  runtime: "runc",
  cgroup_parent: "system.slice",
  platform: `linux/${process.arch === "arm64" ? "arm64" : "amd64"}`,
  userns_mode: "host",
  dns: ["127.0.0.1"],
  dns_search: ["example.org"],
  dns_opt: ["ndots:1"],
  shm_size: "32m",
  mem_limit: "256m",
  mem_reservation: "64m",
  memswap_limit: "512m",
  cpuset: "0",
  cpu_shares: 512,
  cpu_quota: 100_000,
  cpu_period: 100_000,
  tmpfs: ["/scratch"],
  extra_hosts: { mirror: "192.0.2.1" },
  sysctls: { "net.core.somaxconn": "512" },
  ulimits: { nofile: { soft: 1024, hard: 2048 } },
  devices: [{ source: "/dev/null", target: "/dev/nothing", permissions: "rw" }],
};

const migration = {
  build: { context: "migration", dockerfile: "Steps", target: "last", args: { STEP: "1" } },
  command: ["true"],
  job: true,
  read_only: true,
  init: true,
  links: ["db"],
  depends_on: { db: { condition: "service_started", required: true, restart: false } },
  deploy: {
    resources: { limits: { cpus: 1, memory: "64m" }, reservations: { memory: "32m" } },
    restart_policy: { condition: "on-failure", max_attempts: 1 },
  },
};

const [repository, tag] = debian.split(":");

/** A load balancer of the user's is ready once it answers on port 80. */
const answer = String.raw`$s = IO::Socket::INET->new(LocalPort => 80, Listen => 9);
  while ($c = $s->accept) { sysread $c, $_, 999; print $c "HTTP/1.0 200 OK\r\n\r\n"; close $c }`.replace(
  "\n",
  "",
);

export const containerEdits: Chain = {
  tool: "pulumi up",
  start: smallCluster,
  files: { "migration/Steps": `FROM ${debian} AS last\nARG STEP\n`, "shared/note": "a file to mount" },
  edits: [
    {
      title: "a container gets keys that are ignored, and a job is added",
      set: { "containers.db": { ...db, ...ignored }, "containers.migration": migration },
    },
    {
      title: "a container gets many settings, and the job is removed",
      set: { "containers.db": { ...db, ...passedOn }, "containers.migration": undefined },
    },
    {
      title: "a volume moves to another path, and its container gets another image",
      set: {
        "containers.db": {
          ...db,
          image: undefined,
          build: { dockerfile_inline: `FROM ${debian}\nENV EDITION=2\n`, context: "shared" },
          cpus: 1,
          volumes: [{ type: "volume", source: "rows", target: "/rows", read_only: false }, "logs:/logs"],
        },
      },
    },
    {
      title: "a container is renamed, and only one of its two volumes moves with it",
      set: { containers: { store: db } },
    },
    {
      title: "the cluster gets libmesos and an address for its leader",
      set: { libmesos: true, leaderAddress: true },
    },
    {
      title: "Mesos-DNS and a load balancer are added",
      set: {
        mesosDns: { version: "0.6.0", image: "go", domain: "cluster", config: { ttl: 5 } },
        loadBalancer: { version: "2.6", image: "haproxy", groups: ["internal"], mode: "poll" },
      },
    },
    {
      title: "an agent gets a variable, a mount and software, and the load balancer is replaced",
      set: {
        "agents.0.env": { TEAM: "data" },
        "agents.0.mounts": [{ source: "shared", target: "/shared", readOnly: true }],
        "agents.0.install": "touch /installed",
        loadBalancer: {
          image: { custom: { repository, tag } },
          command: ["perl", "-MIO::Socket::INET", "-e", answer],
        },
      },
    },
    {
      title: "a stack's agent loses the disk of its reservation, and its container is removed",
      set: { agents: [{ ...agent, resources: "cpus:1;mem:512;disk:20" }], containers: undefined },
    },
  ],
};
