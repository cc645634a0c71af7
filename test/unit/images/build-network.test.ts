import assert from "node:assert/strict";
import { build } from "../../../core/images/engine-images";
import { quietOptions } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { useFakeMachine } from "../fake/machine";

describe("an image's build", () => {
  const machine = useFakeMachine();

  for (const [title, proxy, network, expected] of [
    ["keeps off this machine's network by default", "http://proxy.example:3128", undefined, false],
    ["uses it to reach a proxy on localhost", "http://localhost:3128", undefined, true],
    ["uses it to reach a mirror on localhost", "http://proxy.example:3128", "host", true],
  ] as const)
    it(title, async () => {
      const proxies = { http_proxy: proxy, https_proxy: proxy, HTTP_PROXY: proxy, HTTPS_PROXY: proxy };
      using _ = withEnv({ ...proxies, DOCKER_CONFIG: machine.path });
      machine.hasImages = true;
      let command = "";
      machine.on(/^docker build /, ({ args }) => ((command = args.join(" ")), {}));
      await build(
        { reference: "my/image:1", name: "image", headline: "", context: ".", network },
        quietOptions,
      );
      assert.match(command, /--tag my\/image:1/);
      assert.equal(command.includes("--network host"), expected);
    });
});
