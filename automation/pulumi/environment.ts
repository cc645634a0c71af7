import { launchScript } from "../system/launch";
import { ownVariables } from "../system/child-process";

/**
 * Sets what our Pulumi needs in this process's environment, where nobody has: the CLI and plugins that a set-up found
 * (else those on PATH), a backend of files and a passphrase of our own. What the user has set is left alone, and test
 * commands inherit none of it. In a clone bin/mesos-matrix has done this.
 */
export function setPulumiEnvironment(): void {
  if (process.env[ownVariables] !== undefined) return;
  const { environmentOf } = launchScript("environment");
  const { statePresent, makeState } = launchScript("secrets");
  const own = environmentOf(launchScript("decision").readDecision());
  if ("PULUMI_CONFIG_PASSPHRASE_FILE" in own && !statePresent()) makeState(() => undefined);
  Object.assign(process.env, own, { [ownVariables]: Object.keys(own).join(",") });
}
