// The names under which the parts of a cluster's schema are exported.
import { z } from "zod";
import { clusterSchema, nodeKeys } from "../../core/config/cluster/cluster-schema";
import { composeKeys } from "../../core/config/compose/request";
import { ignoredShape, settingsShape } from "../../core/config/containers/container-settings";
import { IMAGES } from "../../core/validation/field-rules";
import { gcpFields } from "../../core/config/targets/gcp-schema";
import { targetKeys } from "../../core/config/targets/target-rules";
import { loginKeys } from "../../core/config/targets/target-schema";
import { partAt, type PublicTypes } from "./public-type";

const at = (path: string): z.ZodType => partAt(clusterSchema, path);

export const clusterTypes: PublicTypes = {
  ClusterSettings: {
    about:
      "The keys of a cluster file (docs/configuration.md), as plain values. Relative paths start at the current folder.",
    of: clusterSchema,
  },
  MesosBuild: { about: "A version of Mesos, and where it comes from.", of: at("mesos") },
  NodeSettings: { about: "The keys that masters and agents have in common.", of: z.object(nodeKeys) },
  Masters: { about: "A cluster's masters.", of: at("masters"), base: "NodeSettings" },
  AgentGroup: { about: "A group of identical agents.", of: at("agents"), base: "NodeSettings" },
  ComposeFile: {
    about:
      "The services of a Compose file. Any other key adds a container, or changes the service of that name.",
    of: composeKeys,
    rest: "Container | ServiceChanges | string | readonly string[] | undefined",
  },
  Container: {
    about: "Your own container, with the keys of a Compose service (docs/containers.md).",
    of: at("containers"),
    base: "ContainerRuntime",
    omit: Object.keys(ignoredShape),
  },
  ContainerBuild: { about: "How to build a container's image.", of: at("containers.build") },
  ContainerVolume: { about: "The long form of an entry in `volumes`.", of: at("containers.volumes") },
  ContainerHealthcheck: {
    about: "A command that tells whether a container is healthy.",
    of: at("containers.healthcheck"),
  },
  ContainerDependency: {
    about: "The long form of an entry in `depends_on`.",
    of: at("containers.depends_on"),
    omit: ["restart"],
  },
  ContainerRuntime: {
    about: "The keys of a Compose service that are passed on to Docker.",
    of: z.object(settingsShape),
  },
  MesosImageName: {
    about:
      "Where Mesos comes from (docs/images.md). `apache` is built from Apache's published files and needs no registry, `clusterd` is the fork of that name, and `simulator` is not Mesos. The other names are publishers on Docker Hub.",
    of: z.enum(IMAGES),
  },
  MesosImage: {
    about:
      "An image with its tag or digest, such as `my/mesos:{version}`, a named source of Mesos, or your own build.",
    of: nodeKeys.image.unwrap(),
  },
  OwnImage: {
    about:
      "Your own image. Give exactly one key. In a path, tag or build argument, `{version}` stands for the version.",
    of: at("zookeeper.image"),
  },
  OwnMesosImage: {
    about: "Your own image or build of Mesos. Give exactly one key.",
    of: at("mesos.image"),
    base: "OwnImage",
  },
  Registry: { about: "A mirror of Docker Hub.", of: at("registry") },
  RuleId: {
    about: "The id of a compatibility rule. `mesos-matrix explain ID` describes it.",
    of: at("allow"),
  },
  Zookeeper: {
    about: "The ZooKeeper servers through which the masters elect their leader.",
    of: at("zookeeper"),
  },
  Marathon: { about: "Marathon, which runs the cluster's `apps` (docs/services.md).", of: at("marathon") },
  MesosDns: { about: "Mesos-DNS, which gives tasks host names (docs/services.md).", of: at("mesosDns") },
  LoadBalancer: { about: "A load balancer for Marathon's apps (docs/services.md).", of: at("loadBalancer") },
  LocalTarget: {
    about: "This machine's Docker engine.",
    of: at("target"),
    only: ["kind", ...(targetKeys.local ?? [])],
    changes: { kind: { about: "Runs the containers on this machine.", type: '"local"' } },
  },
  SshLogin: {
    about: "How to log in. On the target these keys apply to all hosts, and a host's own override them.",
    of: z.object(loginKeys),
  },
  SshTarget: {
    about: "Existing machines (docs/hosts.md). Give either `hosts` or `hostsFrom`.",
    of: at("target"),
    base: "SshLogin",
    only: ["kind", ...(targetKeys.ssh ?? [])],
    changes: { kind: { about: "Runs the containers on hosts that are reached by ssh.", type: '"ssh"' } },
  },
  Host: { about: "A machine that is reached by ssh.", of: at("target.hosts"), base: "SshLogin" },
  GcpMachines: { about: "Google Cloud machines (docs/hosts.md).", of: z.object(gcpFields) },
  GcpTarget: {
    about: "Google Cloud machines that are created and deleted with the cluster.",
    of: at("target"),
    base: "GcpMachines",
    only: ["kind", ...(targetKeys.gcp ?? [])],
    changes: { kind: { about: "Runs the containers on new Google Cloud machines.", type: '"gcp"' } },
  },
  Duration: { about: "A time with its unit, such as `90s`, `5m` or `1h30m`.", of: at("readyTimeout") },
  SecretSource: {
    about:
      "A secret that is read on this machine. In a Pulumi program, you can pass a Pulumi secret instead.",
    of: at("masters.env"),
  },
  LocalFile: { about: "A value that is read from a file on this machine.", of: at("flags"), only: ["file"] },
  Flags: {
    about:
      "Flags by name, without the leading `--`. A flag that takes a file or JSON may have a local file or a secret.",
    of: nodeKeys.flags.unwrap(),
  },
  Environment: { about: "Environment variables by name.", of: nodeKeys.env.unwrap() },
  Mount: { about: "A file or folder to mount into a container.", of: at("masters.mounts") },
};
