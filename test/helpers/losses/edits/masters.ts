// Edits to the masters, ZooKeeper and the version, and at last to the name of a stack's cluster.
import type { Chain } from "../chain";
import { smallCluster } from "./small-cluster";

export const masterEdits: Chain = {
  tool: "pulumi up",
  start: { ...smallCluster, mesos: { version: "1.10.0", image: "apache" } },
  files: { "shared/note": "a file to mount", "acls.json": '{ "permissive": true }' },
  edits: [
    { title: "Mesos is upgraded from 1.10.0 to 1.11.0", set: { "mesos.version": "1.11.0" } },
    { title: "one master becomes three", set: { "masters.count": 3 } },
    { title: "one ZooKeeper server becomes three", set: { "zookeeper.count": 3 } },
    {
      title: "three masters and three servers become one each",
      set: { "masters.count": 1, "zookeeper.count": 1 },
    },
    {
      title: "the master gets a variable and a mount",
      set: {
        "masters.env": { GLOG_v: "0" },
        "masters.mounts": [{ source: "shared", target: "/shared", readOnly: false }],
      },
    },
    { title: "the registry is kept in memory from now on", set: { "masters.flags.registry": "in_memory" } },
    {
      title: "a master whose registry is in memory gets a flag from a file",
      set: { "masters.flags.acls": { file: "acls.json" } },
    },
    {
      title: "the registry returns to the disk while Mesos is downgraded to 1.10.0",
      set: { "masters.flags.registry": undefined, "mesos.version": "1.10.0" },
    },
    {
      title: "ZooKeeper gets another version",
      set: { "zookeeper.version": "3.9", "zookeeper.image": "apache" },
    },
    { title: "a stack's cluster gets a new name", set: { name: "<name>-new" } },
  ],
};
