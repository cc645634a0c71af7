import { type Finding, show } from "./fault";

/** Our nodes and helper containers, and the words that commands accept in place of a node. */
const ours =
  /^(?:(?:zookeeper|master|agent|marathon)(?:-\d.*)?|mesos-dns|load-balancer|leader|test|relay|localhost)$/;

const ourHosts = /^(?:(?:zookeeper|master|agent|marathon)-\d.*|mesos-dns|load-balancer|localhost)$/;

export function containerNameRule(name: string): Finding | undefined {
  if (!/^[a-z](?:[a-z0-9_-]{0,38}[a-z0-9])?$/.test(name))
    return {
      message: `${show(name)} is not a valid name for a container`,
      remedy: "use at most 40 of a-z, 0-9, - and _, beginning with a letter",
    };
  if (!ours.test(name)) return undefined;
  return {
    message: `${show(name)} is a name that mesos-matrix uses for its own containers`,
    remedy: `rename it, as in my-${name}, or leave it out if it is part of Mesos (for a Compose file, list it under masters, agents or zookeeper, or list the others under services)`,
  };
}

/** Checks another name by which the containers reach one of them. */
export function aliasRule(alias: string): Finding | undefined {
  if (!/^\w[\w.-]{0,252}$/.test(alias))
    return { message: `${show(alias)} is not a valid host name`, remedy: "use letters, digits, _ . and -" };
  if (!ourHosts.test(alias)) return undefined;
  return {
    message: `${show(alias)} is the host name of one of our nodes`,
    remedy: "use another name, or leave the container out if it is part of Mesos",
  };
}

/** Whether a name is that of a node which only some clusters have. */
export function isServiceHost(name: string): boolean {
  return /^(?:marathon-\d.*|mesos-dns|load-balancer)$/.test(name);
}

/** Returns the nearest name that a container may have, because a Compose file's service cannot simply be renamed. */
export function usableName(service: string): string {
  const name = service.toLowerCase().replaceAll(".", "-");
  const valid =
    (ourHosts.test(name) && !isServiceHost(name)) || containerNameRule(name) === undefined
      ? name
      : `my-${name}`;
  return containerNameRule(valid) === undefined ? valid : service;
}
