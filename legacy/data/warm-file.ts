import * as path from "node:path";
import { warmFolder } from "../../core/system/paths";

/** Returns the path of a warm cluster's record in releases up to 0.3. Their caretaker process reads it, so we do not move it. */
export function earlierWarmFile(name: string): string {
  return path.join(warmFolder(), `${name}.json`);
}
