// Import this first: an old Node would fail later, with an error that does not name the cause.
import { launchScript } from "../../core/system/launch";

const problem = launchScript("node-version").packageNodeProblem();
if (problem !== undefined) {
  process.stderr.write(`${problem}\n`);
  // eslint-disable-next-line no-restricted-properties -- nothing has started yet, and the next import would throw
  process.exit(3);
}
