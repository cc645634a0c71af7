import { writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { withHosts } from "../engine/hosts";
import { reportVariable } from "../readiness/variables";
import { applyApp } from "./apply";
import { type AppSecrets, withSecrets } from "../plan/containers/app-secrets";
import { type AppInput, secretsVariable } from "./input";
import { MarathonClient } from "./client";
import { deleteApp } from "./remove";
import { AppError } from "./requests";

/**
 * Entry point of the command behind a MarathonApp resource. Takes `apply` or `delete`, reads an AppInput from stdin,
 * and exits with 4 on timeout.
 */
async function main(verb: string): Promise<number> {
  const { app, hosts, marathons } = JSON.parse(await text(process.stdin)) as AppInput;
  const given = process.env[secretsVariable];
  const filled = given === undefined ? app : withSecrets(app, JSON.parse(given) as AppSecrets);
  const say = (line: string): void => void process.stderr.write(`${line}\n`);
  try {
    await withHosts(hosts, async (links) => {
      const client = new MarathonClient(marathons, links);
      await (verb === "delete" ? deleteApp(client, app, say) : applyApp(client, filled, say));
    });
    return 0;
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    const message = `not ready: ${error.message}`;
    const report = process.env[reportVariable];
    if (report !== undefined && report !== "")
      writeFileSync(
        report,
        JSON.stringify({ kind: "not-ready", message, missing: [error.message], blame: undefined }),
      );
    say(error.message);
    return 4;
  }
}

void main(process.argv[2] ?? "").then((code) => {
  process.exitCode = code;
});
