// Edits that begin on 1.4.3, whose agents accept no change of their attributes or resources.
import type { Chain } from "../chain";
import { agent, smallCluster } from "./small-cluster";

export const oldReleaseEdits: Chain = {
  tool: "mesos-matrix up",
  start: {
    ...smallCluster,
    mesos: { version: "1.4.3", image: "apache" },
    marathon: { version: "1.4.13", image: "simulator" },
    agents: [agent, agent],
  },
  files: { "acls.json": '{ "permissive": true }' },
  edits: [
    {
      title: "the nodes of 1.4.3 get flags from files",
      set: { "flags.acls": { file: "acls.json" }, "agents.0.flags.acls": { file: "acls.json" } },
    },
    {
      title: "one agent of 1.4.3 gets an attribute, and the other more resources",
      set: { "agents.0.attributes.kind": "infra", "agents.1.resources": "cpus:2;mem:512;disk:300" },
    },
    {
      title: "the resources of two agents of 1.4.3 shrink, and only one's reservation still fits",
      set: {
        "agents.0.resources": "cpus:1;mem:512;disk:200",
        "agents.1.resources": "cpus:1;mem:512;disk:60",
      },
    },
    {
      title: "the master and one agent are upgraded to 1.7.3, and the cluster gets the additive policy",
      set: {
        "masters.version": "1.7.3",
        "agents.1.version": "1.7.3",
        "flags.reconfiguration_policy": "additive",
      },
    },
    {
      title: "agents of 1.4.3 and 1.7.3 get an attribute, and only the newer one knows the additive policy",
      set: { "agents.0.attributes.row": "1", "agents.1.attributes.row": "1" },
    },
    {
      title: "the master and one agent are downgraded to 1.4.3",
      set: {
        "masters.version": undefined,
        "agents.1.version": undefined,
        "flags.reconfiguration_policy": undefined,
      },
    },
    {
      title: "Mesos is upgraded from 1.4.3 to 1.11.0 while an agent gets an attribute",
      set: { "mesos.version": "1.11.0", "agents.0.attributes.shelf": "2" },
    },
  ],
};
