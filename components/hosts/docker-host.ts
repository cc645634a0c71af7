import * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { providerSettings } from "../../core/engine/provider-settings";
import { hostSuffix } from "../../core/model/logical-names";
import type { HostPlan } from "../../core/model/plan";
import type { ChildNames } from "../child-names";
import type { HostConnection, OnMachine } from "./connection";
import { ImageDelivery, type ImageDeliveryArgs } from "./image-delivery";

/**
 * Limits concurrent work on a host, because by default sshd allows only ten sessions per connection and ten concurrent
 * logins.
 */
const maxConcurrent = 8;

/** The settings for uploading images to remote hosts. */
export type Delivery = Pick<ImageDeliveryArgs, "program" | "registry" | "cluster">;

/** One host of a cluster. Holds the Docker provider and the options that all resources on the host share. */
export class DockerHost {
  readonly provider: docker.Provider;
  /** Options for every resource on the host. */
  readonly options: Pick<pulumi.CustomResourceOptions, "provider" | keyof OnMachine>;
  readonly #suffix: string;
  readonly #containers: docker.Container[] = [];
  readonly #images = new Map<string, ImageDelivery>();

  constructor(
    readonly plan: HostPlan,
    readonly connection: HostConnection,
    readonly delivery: Delivery | undefined,
    readonly names: ChildNames,
    readonly parent: pulumi.Resource,
  ) {
    const { sshOptions, dependsOn = [], onMachine } = connection;
    this.#suffix = hostSuffix(plan);
    const settings = {
      ...providerSettings(connection),
      ...(sshOptions === undefined ? {} : { sshOpts: sshOptions }),
    };
    const after = dependsOn.length === 0 ? {} : { dependsOn: [...dependsOn] };
    const key = this.key("engine");
    this.provider =
      connection.provider ??
      new docker.Provider(names.name(key), settings, names.options(key, { parent, ...after }));
    this.options = { provider: this.provider, ...onMachine };
  }

  /** Appends the host's address to a resource key to make it unique in the cluster, as in `agent-1@10.0.0.7`. */
  key(key: string): string {
    return `${key}${this.#suffix}`;
  }

  /**
   * Returns the resources that the next container and its volumes must wait for. This limits how many containers are
   * created at once on a remote host.
   * @param declared the resources to take turns with
   */
  turn(declared: readonly pulumi.Resource[] = this.#containers): pulumi.Resource[] {
    const earlier = declared.at(-maxConcurrent);
    return this.plan.kind === "local" || earlier === undefined ? [] : [earlier];
  }

  /** Records a declared container, so that `turn` can make a later container wait for it. */
  took(container: docker.Container): void {
    this.#containers.push(container);
  }

  /** The resource that uploads an image to the host. Undefined for the local engine, which already has the image. */
  image(id: string, reference: string): ImageDelivery | undefined {
    const { plan, delivery, connection, names, parent } = this;
    if (plan.kind === "local" || delivery === undefined) return undefined;
    const known = this.#images.get(id);
    if (known !== undefined) return known;
    const key = this.key(`image-${id.replace("sha256:", "").slice(0, 12)}`);
    const made = new ImageDelivery(
      names.name(key),
      { ...delivery, id, reference, host: plan, connection },
      names.options(key, { parent }),
    );
    this.#images.set(id, made);
    return made;
  }
}
