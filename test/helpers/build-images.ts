// The program behind the set-up's step `images`.
import { buildImages } from "./with-images";

buildImages().catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
