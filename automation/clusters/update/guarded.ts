// A stack of the CLI has no program in which a user could set `protect` or `retainOnDelete`, so they set it in the state.
import * as pulumi from "@pulumi/pulumi";
import type { Stack } from "@pulumi/pulumi/automation";
import { PreconditionError } from "../../../core/base/errors";
import { typeAndName } from "../../../core/model/logical-names";
import { pulumiCommandLine } from "../../../core/pulumi/stack-folder";
import { shortName } from "../../../core/pulumi/backend-choice";
import { guardsIn, guardText, type StackState } from "../../../core/pulumi/state";

/** Pulumi drops an option that the program does not repeat. Commands may lose it, because changes replace them. */
export function repeatGuards({ resources = [] }: StackState = {}): void {
  const guarded = resources.filter((one) => /^(?:docker|gcp):/.test(one.type) && guardsIn([one]).length > 0);
  pulumi.runtime.registerStackTransformation(({ type, name, props, opts }) => {
    const own = name.slice(name.indexOf("/") + 1);
    const stored = guarded.find((one) => one.type === type && typeAndName(one.urn)[1] === own);
    if (stored === undefined) return undefined;
    const { protect = false, retainOnDelete = false } = stored;
    return { props, opts: { ...opts, protect, retainOnDelete } };
  });
}

/**
 * An update would fail only when it reaches a protected resource, and would lose track of a retained one. So this asks
 * for a preview first.
 * @throws PreconditionError if the update would delete or replace such a resource
 */
export async function requireGuardsKept(
  stack: Stack,
  { resources = [] }: StackState,
  options: { readonly refresh: boolean; readonly signal: AbortSignal },
): Promise<void> {
  if (guardsIn(resources).length === 0) return;
  const urns = new Set<string>();
  const failure = await stack
    .preview({
      ...options,
      onEvent({ resourcePreEvent, diagnosticEvent }) {
        const { op = "", urn = "", type = "" } = resourcePreEvent?.metadata ?? {};
        if (/^(?:delete|replace)$/.test(op) && !type.startsWith("command:")) urns.add(urn);
        const { severity, message = "", urn: refused = "" } = diagnosticEvent ?? {};
        if (severity === "error" && message.includes("protect")) urns.add(refused);
      },
    })
    .then(
      () => undefined,
      (error: unknown) => error as Error,
    );
  const guards = guardsIn(resources.filter(({ urn }) => urns.has(urn)));
  if (guards.length > 0) {
    const text = guardText(guards, (args) => pulumiCommandLine(shortName(stack.name), args));
    throw new PreconditionError(
      `nothing changed, because the update would delete or replace resources\n${text}`,
    );
  }
  if (failure !== undefined) throw failure;
}
