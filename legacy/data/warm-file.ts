import * as path from "node:path";
import { warmFolder } from "../../core/system/paths";

/** Where releases up to 0.3 stored a warm cluster's record. It stays there, because their caretaker reads it. */
export function earlierWarmFile(name: string): string {
  return path.join(warmFolder(), `${name}.json`);
}
