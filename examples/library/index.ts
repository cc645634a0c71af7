// Creates two real Mesos clusters in one stack, running the oldest and newest releases that a framework supports.
import { Cluster } from "mesos-matrix";

const oldest = new Cluster("oldest", {
  mesos: { version: "1.4.3", image: "apache" },
});

const newest = new Cluster("newest", {
  mesos: { version: "1.11.0", image: "apache" },
  agents: [{ count: 2, resources: "cpus:1;mem:512", attributes: { rack: "a" } }],
});

export const names = [oldest.clusterName, newest.clusterName];
export const masters = { oldest: oldest.masterUrls["master-1"], newest: newest.masterUrls["master-1"] };
export const zookeeper = newest.zookeeper;
export const leaderContainer = newest.leader.apply((key) => newest.containers[key].name);
