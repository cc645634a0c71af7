import assert from "node:assert/strict";
import { assertRefused, cluster, clusterFile, type Expected } from "./problems";

const MESOS = 'mesos: "1.11.0"';
const REGION = "region: europe-west1";

const target = (keys: string): string => `${MESOS}\ntarget: { kind: gcp, ${keys} }`;

const refused: readonly [title: string, text: string, expected: Expected][] = [
  [
    "without a region",
    `${MESOS}\ntarget: «gcp`,
    { path: "cluster.target", message: /names no region/, remedy: /region: "europe-west1"/ },
  ],
  [
    "with a zone instead of a region",
    target("region: «us-east1-b"),
    {
      path: "cluster.target.region",
      message: /is a zone, not a region/,
      remedy: /region: us-east1 and zones: \[us-east1-b\]/,
    },
  ],
  [
    "with a Persistent Disk for a machine that takes only Hyperdisk",
    target(`${REGION}, machineType: c4-standard-2, disk: { type: «pd-ssd }`),
    { path: "cluster.target.disk.type", message: /c4-standard-2 .* pd-ssd/, remedy: /hyperdisk-balanced/ },
  ],
  [
    "with a Hyperdisk for the default machine",
    target(`${REGION}, disk: { type: «hyperdisk-balanced }`),
    { message: /e2-standard-2 machines cannot use/, remedy: /pd-balanced/ },
  ],
  [
    "with an invalid region",
    target('region: «"Frankfurt"'),
    { message: /not a Google Cloud region/, remedy: /europe-west1/ },
  ],
  [
    "with a zone in another region",
    `${MESOS}\ntarget: «{ kind: gcp, ${REGION}, zones: [us-east1-b] }`,
    { message: /"us-east1-b" is not in region europe-west1/, remedy: /zones of europe-west1/ },
  ],
  [
    "with a zone given twice",
    `${MESOS}\ntarget: «{ kind: gcp, ${REGION}, zones: [europe-west1-b, europe-west1-b] }`,
    { message: /given twice/, remedy: /once/ },
  ],
  [
    "with a project name instead of a project id",
    target(`${REGION}, project: «"My Project"`),
    { path: "cluster.target.project", message: /not a project id/, remedy: /PROJECT_ID/ },
  ],
  [
    "with an Arm machine",
    target(`${REGION}, machineType: «t2a-standard-2`),
    { message: /Arm processor, and images of Mesos are for amd64/, remedy: /e2-standard-2/ },
  ],
  [
    "with a machine type that is too small",
    target(`${REGION}, machineType: «e2-micro`),
    { message: /2 GB of memory/, remedy: /e2-standard-2/ },
  ],
  [
    "with a machine count of 0",
    target(`${REGION}, count: «0`),
    { message: /0 machines cannot be created/, remedy: /1 to 100/ },
  ],
  [
    "with an image that names no project",
    target(`${REGION}, machineImage: «debian-12`),
    { message: /a project, a slash/, remedy: /debian-cloud\/debian-12/ },
  ],
  [
    "with a disk that is too small",
    target(`${REGION}, disk: { size: «5 }`),
    { path: "cluster.target.disk.size", message: /5 GB is less than the system image/, remedy: /10 to 2000/ },
  ],
  [
    "with an unknown disk type",
    target(`${REGION}, disk: { type: «pd-sdd }`),
    { path: "cluster.target.disk.type", kind: "unknown-value" },
  ],
  [
    "with a label name that Google refuses",
    target(`${REGION}, labels: { «Team: a }`),
    { message: /not a label name that Google accepts/, remedy: /team/ },
  ],
  [
    "with a reserved label",
    target(`${REGION}, labels: { «mesos-matrix-run: a }`),
    { message: /set by mesos-matrix/, remedy: /another name/ },
  ],
  [
    "with a label value that Google refuses",
    target(`${REGION}, labels: { team: «"A B" }`),
    { message: /not a label value/, remedy: /schedulers/ },
  ],
  [
    "that opens ssh to the whole internet",
    target(`${REGION}, sshFrom: [«0.0.0.0/0]`),
    {
      path: "cluster.target.sshFrom[0]",
      message: /opens ssh to the whole internet/,
      remedy: /from which you work/,
    },
  ],
  [
    "with a single IP address instead of a CIDR range",
    target(`${REGION}, sshFrom: [«203.0.113.7]`),
    { message: /has no prefix length/, remedy: /203\.0\.113\.7\/32/ },
  ],
  [
    "with a CIDR range that has host bits set",
    target(`${REGION}, sshFrom: [«203.0.113.7/24]`),
    { message: /bits set after its \/24/, remedy: /203\.0\.113\.0\/24/ },
  ],
  [
    "with an IPv6 range",
    target(`${REGION}, sshFrom: [«"2001:db8::/32"]`),
    { message: /IPv6 range/, remedy: /203\.0\.113\.7\/32/ },
  ],
  [
    "with a ttl that is too short",
    target(`${REGION}, ttl: «1m`),
    { message: /before a cluster is ready/, remedy: /10m/ },
  ],
  [
    "with a ttl that is too long",
    target(`${REGION}, ttl: «9999h`),
    { message: /longer than Google/, remedy: /2880h/ },
  ],
  [
    "with a ttl that has no unit",
    target(`${REGION}, ttl: «"8"`),
    { message: /is not a duration/, remedy: /8h/ },
  ],
  [
    "with keys that belong to another kind of target",
    target(`${REGION}, «hosts: [192.0.2.1]`),
    { path: "cluster.target.hosts", message: /target gcp takes no hosts/, remedy: /remove this key/ },
  ],
  [
    "with an invalid firewall mode",
    target(`${REGION}, firewall: «off-duty`),
    { message: /is not a firewall mode/, remedy: /managed/ },
  ],
];

describe("gcp target config", () => {
  it("has defaults for everything except the region", () => {
    const text = `${target(REGION)}\nmasters: { count: 3 }\nagents: [{ count: 2 }, { count: 2 }]`;
    assert.deepEqual(cluster(clusterFile(text)).target, {
      kind: "gcp",
      project: undefined,
      region: "europe-west1",
      zones: ["europe-west1-b", "europe-west1-c", "europe-west1-d"],
      count: 4,
      machineType: "e2-standard-2",
      image: "debian-cloud/debian-12",
      disk: { size: 30, type: "pd-balanced" },
      spot: false,
      labels: {},
      sshFrom: undefined,
      firewall: true,
      isDefaultTtl: true,
      ttl: 28_800,
    });
  });

  it("chooses a disk that the machine type can use", () => {
    const disks = ["n4-standard-2", "c4d-highcpu-4", "c3-standard-4", "m1-ultramem-40"].map((type) => {
      const { target: gcp } = cluster(clusterFile(target(`${REGION}, machineType: ${type}`)));
      return gcp.kind === "gcp" && gcp.disk.type;
    });
    assert.deepEqual(disks, ["hyperdisk-balanced", "hyperdisk-balanced", "pd-balanced", "pd-balanced"]);
  });

  it("keeps every value that the user sets", () => {
    const keys = [
      "region: us-central1, zones: [us-central1-f], project: my-project, count: 2, machineType: n2-standard-4",
      "machineImage: debian-cloud/debian-11, disk: { size: 50, type: pd-ssd }, spot: true, labels: { team: a }",
      "sshFrom: [198.51.100.0/24], firewall: unmanaged, ttl: 24h",
    ];
    assert.deepEqual(cluster(clusterFile(target(keys.join(", ")))).target, {
      kind: "gcp",
      project: "my-project",
      region: "us-central1",
      zones: ["us-central1-f"],
      count: 2,
      machineType: "n2-standard-4",
      image: "debian-cloud/debian-11",
      disk: { size: 50, type: "pd-ssd" },
      spot: true,
      labels: { team: "a" },
      sshFrom: ["198.51.100.0/24"],
      firewall: false,
      ttl: 86_400,
    });
  });

  describe("gcp target validation", () => {
    for (const [title, text, expected] of refused)
      it(`rejects a target ${title}`, () => {
        assertRefused(cluster, clusterFile(text), expected);
      });
  });
});
