import { execFileSync } from "node:child_process";
import { behaviours } from "./all";
import { fileServer, observe } from "./behaviour";

const concurrency = 6;

/**
 * Runs the test cases whose titles match $BEHAVIOURS (all by default) on the cluster given in the
 * environment.
 */
async function main(env: NodeJS.ProcessEnv): Promise<number> {
  const { MESOS_MATRIX_MASTER: master = "", MESOS_MATRIX_MESOS_VERSION: version = "" } = env;
  const host = env.MESOS_MATRIX_HOST_IP ?? "";
  const cluster = env.MESOS_MATRIX_CLUSTER ?? "";
  const inspect = ["inspect", "--format", "{{.Image}}", `${cluster}-agent-1`];
  const image = execFileSync("docker", inspect, { encoding: "utf8" }).trim();
  using files = await fileServer(host, "http");
  const stage = { cluster, master, version, host, image, files: files.url };
  const waiting = behaviours.filter(({ title }) => new RegExp(env.BEHAVIOURS ?? "").test(title));
  const total = waiting.length;
  let passed = 0;
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      try {
        await observe(next, stage);
        passed += 1;
        process.stdout.write(`passed  ${next.title}\n`);
      } catch (error) {
        const details = `${error instanceof Error ? error.message : String(error)}\nsource: ${next.source} (${next.evidence})`;
        process.stdout.write(`FAILED  ${next.title}\n${details.replaceAll(/^/gm, "          ")}\n`);
      }
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  process.stdout.write(`${passed} of ${total} behaviours passed on Mesos ${version}\n`);
  return total > 0 && passed === total ? 0 : 1;
}

void main(process.env).then((code) => (process.exitCode = code));
