const names: Readonly<Record<string, string>> = {
  zookeeper: "ZooKeeper",
  mesos: "the masters and agents",
  masters: "the masters",
  marathon: "Marathon",
  mesosDns: "Mesos-DNS",
  loadBalancer: "the load balancer",
  leaderAddress: "the leader's address",
  "Docker proxies of agents": "the agents' access to Docker",
  "resolvers of tasks": "the tasks' access to DNS",
  hosts: "the hosts",
  network: "the network",
  readiness: "the readiness check",
};

/** Names the subject of a change as a sentence would. */
export function partName(subject: string): string {
  if (subject.startsWith("agents[")) return "the agents";
  if (Object.hasOwn(names, subject)) return names[subject] ?? subject;
  return subject.replace(/^containers\./, "the container ").replace(/^app /, "the app ");
}
