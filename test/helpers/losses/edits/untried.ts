/** The keys that no edit changes, by the reason. A key stands for those below it too. */
export const untriedKeys: Readonly<Record<string, readonly string[]>> = {
  "it needs machines on Google Cloud": [
    "target.project",
    "target.region",
    "target.zones",
    "target.count",
    "target.machineType",
    "target.machineImage",
    "target.disk",
    "target.spot",
    "target.labels",
    "target.sshFrom",
    "target.ttl",
  ],
  "it needs a second stack that has created the hosts, whose list then takes the place of target.hosts": [
    "target.hostsFrom",
  ],
  "it needs Clusterd's packages, which only their publisher serves": ["image.clusterd"],
  "its image takes minutes to build; the edits of image.build and agents[].install also give nodes a new image":
    ["image.deb", "image.installTree", "agents[].java"],
};
