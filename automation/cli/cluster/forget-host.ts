import { advise } from "../../../core/base/advice";
import { printableLines } from "../../../core/base/text";
import { lossLines } from "../../../core/update/losses/text";
import { isMade } from "../../../core/model/host-moves";
import { cleanHostCommand } from "../../../core/model/host-remedies";
import { forgetHost } from "../../clusters/removal/forget-host";
import { answer, warn } from "../messages";

export interface ForgetHostOptions {
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** `mesos-matrix forget-host NAME HOST`. Exits with 2 if it would delete data without `--yes`. */
export async function forgetHostCommand(
  name: string,
  host: string,
  options: ForgetHostOptions,
): Promise<number> {
  const end = await forgetHost(name, host, { yes: options.yes === true, warn });
  if (end.did === "forgotten") {
    const lines = [
      `${name} has forgotten ${host}`,
      "update the cluster without it, or with it once it is reinstalled",
      ...(isMade(end.host)
        ? []
        : [`if it comes back with its old containers: ${cleanHostCommand(name, end.host)}`]),
    ];
    end.warnings.forEach((warning) => warn(warning));
    const warnings = end.warnings.length > 0 && { warnings: end.warnings };
    answer(options, { cluster: name, host, forgotten: true, ...warnings }, `${lines.join("\n")}\n`);
    return 0;
  }
  const lost = lossLines(end.losses).map((line) => `    ${printableLines(line)}`);
  if (end.did === "refused") {
    warn(
      [
        `cleaning ${host} is dangerous, so nothing was changed:`,
        `  ! data is deleted (details: ${advise("explain", "data-deleted")})`,
        ...lost,
        "copy what you need from its volumes; to delete them, pass --yes",
      ].join("\n"),
    );
    return 2;
  }
  const losses = end.losses.length > 0 && { losses: end.losses };
  answer(
    options,
    { cluster: name, host, cleaned: true, ...losses },
    `nothing of ${name} is left on ${host}\n`,
  );
  return 0;
}
