import { writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { withHosts } from "../connection/host-links";
import { updateApps } from "./update";
import { type AppSecrets, withSecrets } from "../plan/containers/app-secrets";
import { MarathonClient } from "./client";
import { parseJson } from "../base/json";
import { type AppInput, type AppsInput, secretsVariable, type SentApps } from "../model/app-input";
import { deletableVariable, reportVariable } from "../model/update-variables";
import { deleteApp } from "./remove";
import { AppError } from "./requests";

/** Pulumi's command provider passes a command's last output in this variable. */
const previousOutput = "PULUMI_COMMAND_STDOUT";

/**
 * Entry point of the command that deploys a cluster's apps. Reads an AppsInput from stdin, and exits with 4 on timeout.
 * The verb is `deploy`, or `delete` for an app's own command in a stack of an earlier release.
 */
async function main(verb: string): Promise<number> {
  const { apps, app, hosts, marathons } = JSON.parse(await text(process.stdin)) as AppsInput & AppInput;
  const onProgress = (line: string): void => void process.stderr.write(`${line}\n`);
  try {
    await withHosts(hosts, async (links) => {
      const deletable = parseJson(process.env[deletableVariable] ?? "") as string[] | undefined;
      const client = new MarathonClient(marathons, links, undefined, deletable);
      if (verb === "delete") return deleteApp(client, app, onProgress);
      const secrets = JSON.parse(process.env[secretsVariable] ?? "{}") as AppSecrets;
      const printed = process.env[previousOutput] ?? "";
      const previous = printed === "" ? { sent: [] } : (JSON.parse(printed) as SentApps);
      const filled = apps.map((one) => withSecrets(one, secrets));
      process.stdout.write(`${JSON.stringify(await updateApps(client, filled, previous, onProgress))}\n`);
    });
    return 0;
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    const message = `not ready: ${error.message}`;
    const report = process.env[reportVariable];
    if (report !== undefined && report !== "")
      writeFileSync(
        report,
        JSON.stringify({
          kind: "not-ready",
          message,
          needsSubject: true,
          missing: [error.message],
          blame: undefined,
        }),
      );
    onProgress(error.message);
    return 4;
  }
}

void main(process.argv[2] ?? "").then((code) => {
  process.exitCode = code;
});
