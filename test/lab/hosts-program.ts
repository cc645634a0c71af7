import { readFileSync } from "node:fs";
import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { MakeHosts } from "../../components/hosts/declare-machines";
import type { PoolHost } from "../../components/hosts/gcp-hosts";

/**
 * The name of the environment variable that holds the path of a list of emulated hosts. Tests use those hosts
 * instead of Google Cloud machines.
 */
export const machinesVariable = "LAB_MACHINES";

/** The contents of the file that LAB_MACHINES points to. */
export interface LabMachines {
  readonly hosts: readonly PoolHost[];
  /** A log file with one line for each machine that is created or deleted. */
  readonly log: string;
}

/**
 * A test double for the function that creates Google Cloud machines. It returns existing hosts, and only logs
 * each creation and deletion.
 */
export const makeHosts: MakeHosts = ({ name, target }) => {
  const { hosts, log } = JSON.parse(readFileSync(process.env[machinesVariable] ?? "", "utf8")) as LabMachines;
  const made = hosts.slice(0, target.count).map((host) => {
    const machine = new command.local.Command(`${host.name}-prepared`, {
      create: 'echo "made $MACHINE" >>"$LOG"',
      delete: 'echo "deleted $MACHINE" >>"$LOG"',
      environment: { MACHINE: `${name} ${host.name}`, LOG: log },
    });
    return machine.id.apply(() => ({ ...host, privateKey: "" }));
  });
  const keys = pulumi.secret(hosts.map(({ privateKey }) => privateKey));
  return Promise.resolve({
    hosts: pulumi
      .all([pulumi.all(made), keys])
      .apply(([all, secrets]) => all.map((host, i) => ({ ...host, privateKey: secrets[i] ?? "" }))),
  });
};
