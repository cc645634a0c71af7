// An inline program has no project in which its commands could find our helpers, so they follow the installation link.
// The program leaves that link, but a destroy runs no program, and may be the first thing that a machine does.
import { linkInstallation } from "../../core/system/installation";
import { isMocked } from "./mocked-cluster";

// Wait, so that a unit test can set its mocks first.
setImmediate(() => {
  try {
    if (!isMocked()) linkInstallation();
  } catch {
    // If a command needs the link, it reports that it cannot find this package.
  }
}).unref();
