import { Cluster, readStackSettings } from "mesos-matrix";

const cluster = new Cluster("mesos", readStackSettings());

export const leader = cluster.leaderUrl;
export const connect = cluster.connectCommand;
export const version = cluster.mesosVersion;
