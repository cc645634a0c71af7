import { COMMAND, ownerOf, typeAndName } from "../../core/model/logical-names";

/**
 * Lists the commands `retired` that a cluster had up to 0.10, one on each host. They have no delete command, so an update
 * drops them, unless they are protected.
 */
export function retirementsIn<Resource extends { readonly urn: string }>(
  state: readonly Resource[],
  cluster: string | undefined,
): Resource[] {
  return state.filter(
    ({ urn }) =>
      urn.includes(":Ground$command:") &&
      (ownerOf(urn) ?? cluster) === cluster &&
      typeAndName(urn)[1].replace(/@.*/, "") === COMMAND.retirement,
  );
}
