// The conversion of real images is tested separately, by `npm run test:soak old-images`.
import assert from "node:assert/strict";
import { proxySettings } from "../../../core/images/proxy/settings";
import { unavailable } from "../../../core/images/registry/failures";
import { found, pullOrConvert } from "../../../core/images/registry/look-up";
import * as registry from "../../../core/images/registry/pull";
import { convertedRepository } from "../../../core/images/registry/schema-1/converted-name";
import { proxyFor, registriesConf } from "../../../core/images/registry/schema-1/skopeo-settings";
import { replace } from "../../helpers/replace";
import { useEnv } from "../../helpers/scratch";
import { useFakeMachine } from "../fake/machine";

describe("schema 1 image conversion", () => {
  it("allows plain HTTP only for registries that the engine treats as insecure", () => {
    const RegistryConfig = {
      InsecureRegistryCIDRs: ["127.0.0.0/8", "::1/128"],
      IndexConfigs: { "docker.io": { Secure: true }, "lab:5000": { Secure: false } },
    };
    const hosts = ["docker.io", "lab:5000", "lab:5001", "localhost:5000", "127.0.0.2:5000", "192.0.2.1"];
    assert.deepEqual(
      hosts.filter((host) => registriesConf(host, { RegistryConfig }).includes("insecure = true")),
      ["lab:5000", "localhost:5000", "127.0.0.2:5000"],
    );
  });

  it("uses the engine's mirrors for Docker Hub only", () => {
    const engine = { RegistryConfig: { Mirrors: ["https://mirror.example/hub/"] } };
    assert.match(
      registriesConf("docker.io", engine),
      /mirror\]\]\nlocation = "mirror.example\/hub"\ninsecure = false/,
    );
    assert.doesNotMatch(registriesConf("quay.io", engine), /mirror/);
  });

  it("uses the user's proxy settings if \"docker info\" hides the password of the engine's proxy", () => {
    const users = proxySettings({ https_proxy: "http://ann:secret@proxy:3128" });
    const proxy = (HttpsProxy: string): string | undefined => proxyFor({ HttpsProxy }, users).env.https_proxy;
    assert.equal(proxy(""), undefined);
    assert.equal(proxy("other:3128"), "http://other:3128");
    assert.equal(proxy("http://xxxxx:xxxxx@proxy:3128"), "http://ann:secret@proxy:3128");
  });

  it("records the original image's digest rather than the one that containerd generates", () => {
    const tags = ["my/mesos:1", `${convertedRepository("docker.io/my/mesos")}:abc`];
    const image = {
      id: "sha256:1",
      content: "",
      digests: ["my/mesos@sha256:1"],
      tags,
      platform: "linux/amd64",
    };
    assert.equal(found("my/mesos:1", image, "engine").digest, "my/mesos@sha256:abc");
  });
});

describe("a failed schema 1 conversion", () => {
  const machine = useFakeMachine();
  useEnv(() => ({ DOCKER_CONFIG: machine.path }));

  // Shortened error messages from skopeo 1.9.3.
  const failures = [
    [
      "reading blob: Digest did not match, expected sha256:1, got sha256:2",
      /^a layer of my\/mesos:1 is truncated/,
    ],
    ["reading manifest 1 in docker.io/my/mesos: toomanyrequests: slow down", /because of its rate limit/],
    ["reading manifest 1 in docker.io/my/mesos: unauthorized: authentication required", /requires a login/],
    [
      String.raw`Get \"https://docker.io/v2/\": x509: certificate signed by unknown authority`,
      /converting it failed: .*x509/,
    ],
  ] as const;
  for (const [message, expected] of failures) {
    it(`is reported as one sentence and a remedy: ${message.slice(-40)}`, async () => {
      machine.hasImages = true;
      machine.fail(/^docker run /, `time="now" level=fatal msg="${message}"`);
      replace(registry, "pull", (reference) => ({ reference, why: "schema-1" }));
      const options = { onProgress: () => undefined, signal: undefined, registry: undefined, refresh: false };
      const failure = await pullOrConvert("my/mesos:1", options);
      const lines = (await unavailable([failure!], options, "other sources")).message.split("\n");
      assert.match(lines[0] ?? "", expected);
      assert.equal(lines.length, 2);
    });
  }
});
