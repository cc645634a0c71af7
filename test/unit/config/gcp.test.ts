import assert from "node:assert/strict";
import { assertRefused, cluster, clusterFile, type Expected } from "./problems";

const MESOS = 'mesos: "1.11.0"';
const REGION = "region: europe-west1";

const target = (keys: string): string => `${MESOS}\ntarget: { kind: gcp, ${keys} }`;

const refused: readonly [title: string, text: string, expected: Expected][] = [
  [
    "without a region",
    `${MESOS}\ntarget: «gcp`,
    { path: "cluster.target", kind: "invalid", message: /names.*region/, remedy: /region: "europe-west1"/ },
  ],
  [
    "with a zone instead of a region",
    target("region: «us-east1-b"),
    {
      path: "cluster.target.region",
      kind: "invalid",
      message: /zone/,
      remedy: /region: us-east1.*zones: \[us-east1-b\]/,
    },
  ],
  [
    "with a Persistent Disk for a machine that takes only Hyperdisk",
    target(`${REGION}, machineType: c4-standard-2, disk: { type: «pd-ssd }`),
    {
      path: "cluster.target.disk.type",
      kind: "invalid",
      message: /c4-standard-2.*pd-ssd/,
      remedy: /hyperdisk-balanced/,
    },
  ],
  [
    "with a Hyperdisk for the default machine",
    target(`${REGION}, disk: { type: «hyperdisk-balanced }`),
    { path: "cluster.target.disk.type", kind: "invalid", message: /e2-standard-2/, remedy: /pd-balanced/ },
  ],
  [
    "with an invalid region",
    target('region: «"Frankfurt"'),
    { path: "cluster.target.region", kind: "invalid", message: /Google Cloud/, remedy: /europe-west1/ },
  ],
  [
    "with a zone in another region",
    `${MESOS}\ntarget: «{ kind: gcp, ${REGION}, zones: [us-east1-b] }`,
    {
      path: "cluster.target",
      kind: "invalid",
      message: /"us-east1-b".*in region europe-west1/,
      remedy: /zones of europe-west1/,
    },
  ],
  [
    "with a zone given twice",
    `${MESOS}\ntarget: «{ kind: gcp, ${REGION}, zones: [europe-west1-b, europe-west1-b] }`,
    { path: "cluster.target", kind: "invalid", message: /given twice/, remedy: /once/ },
  ],
  [
    "with a project name instead of a project id",
    target(`${REGION}, project: «"My Project"`),
    { path: "cluster.target.project", kind: "invalid", message: /project id/, remedy: /PROJECT_ID/ },
  ],
  [
    "with an Arm machine",
    target(`${REGION}, machineType: «t2a-standard-2`),
    { path: "cluster.target.machineType", kind: "invalid", message: /amd64/, remedy: /e2-standard-2/ },
  ],
  [
    "with a machine type that is too small",
    target(`${REGION}, machineType: «e2-micro`),
    { path: "cluster.target.machineType", kind: "invalid", message: /2 GB/, remedy: /e2-standard-2/ },
  ],
  [
    "with a machine count of 0",
    target(`${REGION}, count: «0`),
    { path: "cluster.target.count", kind: "invalid", message: /0.*created/, remedy: /1 to 100/ },
  ],
  [
    "with an image that names no project",
    target(`${REGION}, machineImage: «debian-12`),
    {
      path: "cluster.target.machineImage",
      kind: "invalid",
      message: /slash/,
      remedy: /debian-cloud\/debian-12/,
    },
  ],
  [
    "with a disk that is too small",
    target(`${REGION}, disk: { size: «5 }`),
    { path: "cluster.target.disk.size", kind: "invalid", message: /5 GB/, remedy: /10 to 2000/ },
  ],
  [
    "with an unknown disk type",
    target(`${REGION}, disk: { type: «pd-sdd }`),
    { path: "cluster.target.disk.type", kind: "unknown-value" },
  ],
  [
    "with a label name that Google refuses",
    target(`${REGION}, labels: { «Team: a }`),
    { path: "cluster.target.labels.Team", kind: "invalid", message: /label name/, remedy: /team/ },
  ],
  [
    "with a reserved label",
    target(`${REGION}, labels: { «mesos-matrix-run: a }`),
    { path: "cluster.target.labels.mesos-matrix-run", kind: "invalid", message: /set by mesos-matrix/ },
  ],
  [
    "with a label value that Google refuses",
    target(`${REGION}, labels: { team: «"A B" }`),
    { path: "cluster.target.labels.team", kind: "invalid", message: /label value/, remedy: /schedulers/ },
  ],
  [
    "that opens ssh to the whole internet",
    target(`${REGION}, sshFrom: [«0.0.0.0/0]`),
    { path: "cluster.target.sshFrom[0]", kind: "invalid", message: /whole internet/ },
  ],
  [
    "with a single IP address instead of a CIDR range",
    target(`${REGION}, sshFrom: [«203.0.113.7]`),
    {
      path: "cluster.target.sshFrom[0]",
      kind: "invalid",
      message: /prefix length/,
      remedy: /203\.0\.113\.7\/32/,
    },
  ],
  [
    "with a CIDR range that has host bits set",
    target(`${REGION}, sshFrom: [«203.0.113.7/24]`),
    {
      path: "cluster.target.sshFrom[0]",
      kind: "invalid",
      message: /bits.*\/24/,
      remedy: /203\.0\.113\.0\/24/,
    },
  ],
  [
    "with an IPv6 range",
    target(`${REGION}, sshFrom: [«"2001:db8::/32"]`),
    {
      path: "cluster.target.sshFrom[0]",
      kind: "invalid",
      message: /IPv6 range/,
      remedy: /203\.0\.113\.7\/32/,
    },
  ],
  [
    "with a ttl that is too short",
    target(`${REGION}, ttl: «1m`),
    { path: "cluster.target.ttl", kind: "invalid", message: /ready/, remedy: /10m/ },
  ],
  [
    "with a ttl that is too long",
    target(`${REGION}, ttl: «9999h`),
    { path: "cluster.target.ttl", kind: "invalid", message: /longer than Google/, remedy: /2880h/ },
  ],
  [
    "with a ttl that has no unit",
    target(`${REGION}, ttl: «"8"`),
    { path: "cluster.target.ttl", kind: "invalid", message: /duration/, remedy: /8h/ },
  ],
  [
    "with keys that belong to another kind of target",
    target(`${REGION}, «hosts: [192.0.2.1]`),
    { path: "cluster.target.hosts", kind: "invalid", message: /target gcp/ },
  ],
  [
    "with an invalid firewall mode",
    target(`${REGION}, firewall: «off-duty`),
    { path: "cluster.target.firewall", kind: "invalid", message: /firewall mode/, remedy: /managed/ },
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
