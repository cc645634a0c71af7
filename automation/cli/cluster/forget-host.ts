import { cleanHostCommand } from "../../../core/checks/stopped-nodes";
import { isMade } from "../../../core/plan/hosts/moves";
import { forgetHost } from "../../clusters/removal/forget-host";
import { answer, warn } from "../messages";

/** `mesos-matrix forget-host NAME HOST`. */
export async function forgetHostCommand(
  name: string,
  host: string,
  options: { readonly json?: boolean },
): Promise<number> {
  const { did, host: found } = await forgetHost(name, host, warn);
  const lines =
    did === "cleaned"
      ? [`nothing of ${name} is left on ${host}`]
      : [
          `${name} has forgotten ${host}`,
          "update the cluster without it, or with it once it is reinstalled",
          ...(isMade(found)
            ? []
            : [`if it comes back with its old containers: ${cleanHostCommand(name, found)}`]),
        ];
  answer(options, { cluster: name, host, [did]: true }, `${lines.join("\n")}\n`);
  return 0;
}
