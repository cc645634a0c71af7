import type { Finding } from "../problems/fault";
import { show } from "../problems/wording";

/** Our nodes and helper containers, and the words that commands accept in place of a node. */
const ours =
  /^(?:(?:zookeeper|master|agent|marathon)(?:-\d.*)?|mesos-dns|load-balancer|leader|test|relay|localhost)$/;

export function containerNameRule(name: string): Finding | undefined {
  if (!/^[a-z](?:[a-z0-9_-]{0,38}[a-z0-9])?$/.test(name))
    return {
      message: `${show(name)} is not a valid name for a container`,
      cure: "use at most 40 of a-z, 0-9, - and _, beginning with a letter",
    };
  if (!ours.test(name)) return undefined;
  return {
    message: `${show(name)} is a name that mesos-matrix uses for its own containers`,
    cure: `rename it, as in my-${name}, or remove it if it is part of Mesos`,
  };
}

const network = "remove it: the containers share a network, on which each has its name";
const naming = "remove it: a container is named after its key";

/** Remedies for common Compose keys that we refuse. */
const remedies: Readonly<Record<string, string>> = {
  restart: "remove it: a container that exits stays down, so that the failure is seen",
  networks: network,
  network_mode: network,
  net: network,
  links: "write depends_on, and reach the other container by its name",
  expose: "write ports, or remove it if only other containers connect",
  container_name: naming,
  hostname: naming,
  env_file: "write the variables under environment",
  secrets: "write NAME: { secret: { file: PATH } } under environment",
  configs: "mount the file under volumes",
  tmpfs: "write the path under volumes",
  working_dir: "set WORKDIR in the Dockerfile",
};

export function otherKeyRemedy(key: string): string | undefined {
  return Object.hasOwn(remedies, key) ? remedies[key] : undefined;
}
