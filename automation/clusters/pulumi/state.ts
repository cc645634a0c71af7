/** The parts of a stack's state that we use, in the format that `pulumi stack export` prints. */
export interface StackState {
  readonly resources?: readonly StateResource[];
  readonly pending_operations?: readonly { readonly resource?: StateResource }[] | null;
}

export interface StateResource {
  readonly type: string;
  readonly urn: string;
  readonly parent?: string;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>>;
  readonly dependencies?: readonly string[];
  readonly propertyDependencies?: Readonly<Record<string, readonly string[]>>;
}
