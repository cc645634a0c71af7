import { type ChangeScene, type Config, scene } from "./change-scenes";

const web = { id: "/web", cmd: "exec sleep 3600", cpus: 0.1, mem: 16, instances: 2 };

export const services: Config = {
  mesos: { version: "1.7.3", image: "simulator" },
  // Use fast timings: `up` waits for Mesos-DNS to resolve the apps, which takes a minute by default.
  timings: "fast",
  masters: { count: 1 },
  agents: [{ count: 2, resources: "cpus:1;mem:256;ports:[31000-31099]" }],
  marathon: { version: "1.7.216", image: "simulator", count: 1 },
  mesosDns: "0.6.0",
  loadBalancer: { image: "haproxy" },
  apps: [web],
};

export const servicesScenes: readonly ChangeScene[] = [
  scene("touches no service if the config is identical", (c) => c, [], [], {}),
  scene(
    "replaces the load balancer when a second Marathon instance is added",
    (c) => ({ ...c, marathon: { ...of(c, "marathon"), count: 2 } }),
    [/count 1 -> 2 \(marathon\.count\)/],
    [],
    { create: ["marathon-2"], replace: ["load-balancer"] },
  ),
  scene(
    "replaces the Marathon container when Marathon is upgraded",
    (c) => ({ ...c, marathon: { ...of(c, "marathon"), version: "1.8.222" } }),
    [/1\.7\.216 -> 1\.8\.222/, /^keeps the scaling of \/web/],
    [],
    { replace: ["marathon-1"] },
  ),
  scene(
    "replaces Marathon when one of its flags changes",
    (c) => ({ ...c, marathon: { ...of(c, "marathon"), flags: { task_launch_timeout: 60000 } } }),
    [/--task_launch_timeout set to 60000 \(marathon\.flags\.task_launch_timeout\)/],
    [],
    { replace: ["marathon-1"] },
  ),
  scene(
    "replaces Mesos-DNS when its domain changes",
    (c) => ({ ...c, mesosDns: { version: "0.6.0", domain: "cluster.test" } }),
    [/mesosDns/, /names are not resolved until it is back/],
    [],
    { replace: ["mesos-dns", "resolver.local"] },
  ),
  scene(
    "removes the load balancer",
    (c) => ({ ...c, loadBalancer: undefined }),
    [/load-balancer is removed permanently/],
    [],
    { delete: ["load-balancer"], replace: ["resolver.local"] },
  ),
  scene(
    "scales up an app without touching any container",
    (c) => ({ ...c, apps: [{ ...web, instances: 3 }] }),
    [/instances 2 -> 3 \(apps\[0\]\.instances\)/, /the others keep running/],
    [],
    {},
  ),
  scene(
    "handles a changed app and a new app in the same update",
    (c) => ({
      ...c,
      apps: [
        { ...web, cmd: "exec sleep 1800" },
        { id: "/more", cmd: "exec sleep 60" },
      ],
    }),
    [/^loses the tasks of \/web: Marathon replaces them/, /the app \/more is new \(apps\[1\]\)/],
    [],
    {},
  ),
  scene(
    "removes the last app",
    (c) => ({ ...c, apps: [] }),
    [/^loses the tasks and scaling of \/web: the app is removed/],
    [],
    {},
  ),
  scene(
    "patches Mesos-DNS when a Mesos upgrade removes the endpoint that it reads",
    (c) => ({ ...c, mesos: { version: "1.8.0", image: "simulator" } }),
    [
      /1\.7\.3 -> 1\.8\.0/,
      /it differs in its program \(mesos\.version\)/,
      /^\/state\.json.* are gone from masters$/,
    ],
    ["quorum-loss", "tasks-lost"],
    { replace: ["master-1", "agent-1", "agent-2", "mesos-dns"] },
  ),
  scene(
    "removes Marathon together with its apps",
    (c) => ({ ...c, marathon: undefined, loadBalancer: undefined, apps: undefined }),
    [/marathon-1 is removed permanently/, /^loses the tasks and scaling of \/web: Marathon is removed/],
    ["marathon-state-loss"],
    { delete: ["marathon-1", "load-balancer"], replace: ["resolver.local"] },
  ),
];

function of(config: Config, key: string): object {
  return config[key] as object;
}
