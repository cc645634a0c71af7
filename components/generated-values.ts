import * as pulumi from "@pulumi/pulumi";
import { generatedType } from "../core/plan/generated";

/**
 * Keeps a cluster's generated keys, certificates and passwords in the stack's state, encrypted, so that the next update
 * uses the same ones. It has no inputs, because Pulumi drops a component's outputs when its inputs change.
 */
export class GeneratedValues extends pulumi.ComponentResource {
  constructor(
    name: string,
    values: pulumi.Input<Readonly<Record<string, string>>>,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    super(generatedType, name, {}, opts);
    this.registerOutputs({ values: pulumi.secret(pulumi.jsonStringify(values)) });
  }
}
