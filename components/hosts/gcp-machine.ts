import * as pulumi from "@pulumi/pulumi";
import { type GcpMachinePlan, type GcpPlan, gcpUser, hasSecureBoot } from "../../core/placement/gcp";
import type { ChildNames } from "../child-names";
import { type GcpValue, machineValue, projectOf } from "./gcp-value";
import { script, startupVariables } from "../../core/hosts/script";
import { Instance } from "./google-sdk";

export interface GcpMachineArgs {
  readonly plan: GcpPlan;
  readonly machine: GcpMachinePlan;
  readonly value: GcpValue;
  /** The machine's name in Google Cloud. */
  readonly name: pulumi.Input<string>;
  readonly subnetwork: pulumi.Input<string>;
  /** The email of the machine's service account. */
  readonly account: pulumi.Input<string>;
  /** The SSH public key that is authorised to log in. */
  readonly loginKey: pulumi.Output<string>;
  /** The OpenSSH private key of the machine's sshd. Secret. */
  readonly hostKey: pulumi.Output<string>;
}

/** Declares one machine with its disk and service account. If it has a time limit, Google Cloud then deletes it. */
export function gcpMachine(args: GcpMachineArgs, names: ChildNames, parent: pulumi.Resource): Instance {
  const { plan, machine, value } = args;
  const own = machineValue(value, machine);
  const labels = value(["labels"], (known) => ({ ...known.labels }));
  return new Instance(
    names.name(machine.key),
    {
      project: projectOf(value),
      name: args.name,
      // legacy/data/old-machines.ts tells the machines of earlier releases by their lack of a description.
      description: `machine ${machine.key} of ${plan.network}`,
      zone: own(["region", "zones"], ({ zone }) => zone),
      machineType: own(["machineType"], ({ machineType }) => machineType),
      labels,
      tags: [plan.tag],
      bootDisk: {
        autoDelete: true,
        initializeParams: {
          image: own(["machineImage"], ({ image }) => image),
          size: own(["disk", "machineType"], ({ disk }) => disk.size),
          type: own(["disk", "machineType"], ({ disk }) => disk.type),
          labels,
        },
      },
      // The policy compute.requireShieldedVm demands Secure Boot. Google's Debian supports it, but other images may not.
      shieldedInstanceConfig: own(["machineImage"], ({ image }) =>
        hasSecureBoot(image) ? { enableSecureBoot: true } : undefined,
      ),
      // An access config gives the machine a public address.
      networkInterfaces: [{ subnetwork: args.subnetwork, networkIp: machine.ip, accessConfigs: [{}] }],
      // The service account has no scopes and no roles, so code on the machine has no access to the project.
      serviceAccount: { email: args.account, scopes: [] },
      scheduling: own(["spot", "ttl"], ({ spot, ttl }) => ({
        provisioningModel: spot ? "SPOT" : "STANDARD",
        preemptible: spot,
        // A restart would reset the machine's time limit.
        automaticRestart: ttl === undefined && !spot,
        onHostMaintenance: spot ? "TERMINATE" : "MIGRATE",
        ...(ttl !== undefined && { maxRunDuration: { seconds: ttl } }),
        // Google accepts this only for a machine that it may end.
        ...((ttl !== undefined || spot) && { instanceTerminationAction: "DELETE" }),
      })),
      metadata: {
        "ssh-keys": pulumi.interpolate`${gcpUser}:${args.loginKey} ${gcpUser}`,
        "block-project-ssh-keys": "true",
        "enable-oslogin": "FALSE",
        // Use a metadata entry rather than metadataStartupScript, because changing that argument replaces the machine.
        "startup-script": script(["startup", "prepare"], startupVariables(plan, machine)),
        "mesos-matrix-host-key": pulumi.secret(args.hostKey),
      },
    },
    names.options(machine.key, {
      parent,
      deleteBeforeReplace: true,
      additionalSecretOutputs: ["metadata"],
      // Ignore changes to the disk's labels, because they cannot be updated. New labels are therefore applied to
      // the machine but not to its disk. Secure Boot can only be turned on in a stopped machine, so one from an
      // earlier release goes without, as it does without a description.
      ignoreChanges: ["bootDisk.initializeParams.labels", "shieldedInstanceConfig", "description"],
      // Replace the machine if its type or disk size changes, because an in-place update does not work well.
      // Changing the type would stop the machine and give it a new address. A disk cannot shrink, and the file
      // system on an enlarged disk is not extended until the next boot.
      replaceOnChanges: ["machineType", "bootDisk.initializeParams.size"],
    }),
  );
}
