import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { helperCommand } from "../../core/system/helper-command";
import type { SshHostPlan } from "../../core/model/plan";
import { aliasesFromParent } from "../child-names";
import { knownValue } from "../known-value";
import { disposable } from "../protection";
import type { HostConnection } from "./connection";

/** A registry to use instead of Docker Hub. */
export interface RegistryLogin {
  readonly address: string;
  readonly login: { readonly username: string; readonly password: string } | undefined;
}

export interface ImageDeliveryArgs {
  /** The image id: `sha256:...`. */
  readonly id: string;
  readonly reference: string;
  /** The path of a program that uploads the image in place of ours. It reads the image and the host from stdin. */
  readonly program?: string;
  /**
   * The address and credentials of the registry that the host tries first. If undefined, the host pulls anonymously
   * from the image's own registry.
   */
  readonly registry: RegistryLogin | undefined;
  /** The cluster whose other hosts supply the image if this machine lacks it. */
  readonly cluster?: string;
  readonly host: SshHostPlan;
  readonly connection: HostConnection;
}

/** Uploads an image to a host's engine once. The image stays on the host when the cluster is removed. */
export class ImageDelivery extends pulumi.ComponentResource {
  /** The image's id on the host's engine. */
  readonly id: pulumi.Output<string>;

  constructor(name: string, args: ImageDeliveryArgs, opts?: pulumi.ComponentResourceOptions) {
    super("mesos:hosts:ImageDelivery", name, {}, { ...opts, ...disposable });
    const { id, reference, registry, cluster, host, connection } = args;
    const { dependsOn = [], login = host.login, onMachine } = connection;
    const order = pulumi
      .output(login)
      .apply((known) =>
        JSON.stringify({ id, reference, registry, host: { key: host.key, login: known }, cluster }),
      );
    const upload = new command.local.Command(
      name,
      {
        interpreter:
          args.program === undefined
            ? helperCommand("automation/images/deliver-main")
            : [process.execPath, args.program],
        create: "deliver",
        stdin: registry?.login === undefined ? order : pulumi.secret(order),
        triggers: [id],
      },
      {
        parent: this,
        aliases: aliasesFromParent(opts, (former) => former),
        ...onMachine,
        ...disposable,
        ...(dependsOn.length === 0 ? {} : { dependsOn: [...dependsOn] }),
      },
    );
    const remoteId = upload.stdout.apply((stdout) => /^sha256:[0-9a-f]{64}$/.exec(stdout)?.[0] ?? id);
    // If the image's id on the host is unknown during a preview, assume that it equals the local id. Otherwise the
    // preview would show every container on the host as replaced.
    this.id = pulumi
      .output(knownValue(remoteId))
      .apply((known) => (known === undefined ? pulumi.output(id) : remoteId));
    this.registerOutputs({});
  }
}
