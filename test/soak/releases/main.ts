import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Framework } from "../../helpers/framework";
import { docker, scenes, type Place } from "./scenes";

/**
 * Runs every scenario on the cluster given in the environment, and saves the results for the release table.
 */
async function main(): Promise<number> {
  const { MESOS_MATRIX_MASTERS = "", MESOS_MATRIX_CLUSTER = "", MESOS_MATRIX_OUT = "." } = process.env;
  const masters = MESOS_MATRIX_MASTERS.split(",");
  // Start the server from which tasks fetch files. It is reachable only from the cluster's network.
  const server = createServer((_, answer) => answer.end("fetched\n"));
  await new Promise<void>((resolve) => server.listen(0, process.env.MESOS_MATRIX_HOST_IP, resolve));
  const { address, port } = server.address() as AddressInfo;
  const framework = new Framework(masters);
  const place: Place = {
    ...{ framework, masters, cluster: MESOS_MATRIX_CLUSTER, uri: `http://${address}:${port}/file.txt` },
    image: docker("inspect", "--format", "{{.Image}}", `${MESOS_MATRIX_CLUSTER}-agent-1`),
  };
  const found: Record<string, string | undefined> = {};
  try {
    await framework.subscribe();
    for (const [name, scene] of Object.entries(scenes)) {
      const why = await scene(place).then(
        () => undefined,
        (error: unknown) => (error instanceof Error ? error.message : String(error)),
      );
      found[name] = why;
      process.stdout.write(
        `${why === undefined ? "passed" : "FAILED"}  ${name}${why === undefined ? "" : `: ${why}`}\n`,
      );
    }
    await framework.close();
  } finally {
    server.close();
    server.closeAllConnections();
  }
  const failed = Object.entries(found).filter(([, why]) => why !== undefined);
  writeFileSync(
    join(MESOS_MATRIX_OUT, "scenes.json"),
    JSON.stringify(Object.entries(found).map(([name, why]) => ({ name, why }))),
  );
  process.stdout.write(
    `${Object.keys(found).length - failed.length} of ${Object.keys(found).length} scenes passed\n`,
  );
  return failed.length === 0 ? 0 : 1;
}

main().then(
  (code) => (process.exitCode = code),
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
    process.exitCode = 1;
  },
);
