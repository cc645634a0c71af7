// Resolves the images of a cluster file as `up` does, and prints them as JSON. The second argument is an
// earlier result whose images stay pinned.
import { resolveImages } from "../../../core/images/resolve";
import { loadClusterFile } from "../../../core/config/files/load";
import type { PlanInputs } from "../../../core/model/inputs";

async function main([file = "", earlier = "{}"]: readonly string[]): Promise<void> {
  const kept = JSON.parse(earlier) as PlanInputs["images"];
  const onProgress = (line: string): void => void process.stderr.write(`${line}\n`);
  const images = await resolveImages(loadClusterFile(file), { onProgress, signal: undefined, kept });
  process.stdout.write(JSON.stringify(images));
}

main(process.argv.slice(2)).catch((error: unknown) => {
  process.stdout.write(error instanceof Error ? error.message : String(error));
  process.exitCode = 3;
});
