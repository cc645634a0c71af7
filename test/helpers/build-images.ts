// The program behind the set-up's step `images`.
import { buildImages } from "./with-images";

buildImages().catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
