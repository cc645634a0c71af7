// One short configuration of the soak suite `pairs`, which also keeps that suite's own code working.
import { tryConfiguration } from "../helpers/pairs/commands";
import { configuration } from "../helpers/pairs/features";

const title =
  "tls=on authentication=on tasks=docker container=database ending=fails strict=on keep=on-failure";

describe("features work together", function () {
  this.timeout(600_000);

  it(title, () => tryConfiguration(configuration(title)));
});
