import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { withLogin } from "../../../core/images/registry/login";
import { repositoriesFor } from "../../../core/model/spec/image-references";
import { pull, type PullFailureKind } from "../../../core/images/registry/pull";
import { splitRepository } from "../../../core/images/registry/tags";
import { isTagOf, vendorTags } from "../../../core/mesos/images/images";
import { quietOptions } from "../../helpers/harness";
import { useFakeMachine } from "../fake/machine";

describe("vendor image tag lookup", () => {
  it("derives a tag from the vendor's naming scheme if no tag is known for the version", () => {
    assert.deepEqual(vendorTags("mesosphere", "master", "0.28.2"), {
      repository: "mesosphere/mesos-master",
      tags: ["0.28.2-2.0.27.ubuntu1404"],
    });
    assert.deepEqual(vendorTags("mesosphere", "agent", "1.4.3").tags, ["1.4.3"]);
    assert.deepEqual(vendorTags("mesos", "agent", "1.9.0"), {
      repository: "mesos/mesos-centos",
      tags: ["1.9.0", "1.9.x"],
    });
    assert.deepEqual(vendorTags("mesos", "master", "master").tags, ["master"]);
  });

  it("does not confuse a release's tags with tags for other versions or branches", () => {
    const own = ["1.0.0", "1.0.0-2.0.89.ubuntu1404", "1.0.0-2.0.89"];
    for (const tag of own) assert.ok(isTagOf("mesosphere", tag, "1.0.0"), tag);
    const others = ["1.0.0-1.0.59.rc1.ubuntu1404", "1.0.0-rc1", "1.0.01", "1.0.11.0.1-2.0.93", "latest"];
    for (const tag of others) assert.equal(isTagOf("mesosphere", tag, "1.0.0"), false, tag);
    for (const tag of ["1.0.0-1.0.59.rc1.ubuntu1404", "1.0.0-rc1"])
      assert.ok(isTagOf("mesosphere", tag, "1.0.0-rc1"), tag);
    assert.equal(isTagOf("mesosphere", "1.0.0-rc10", "1.0.0-rc1"), false);
    assert.ok(isTagOf("mesos", "1.7.x-2018-11-19", "1.7.1"));
    assert.ok(isTagOf("mesos", "master-2018-11-19", "master"));
    assert.equal(isTagOf("mesos", "1.7.x-2018-11-19", "1.8.0"), false);
  });
});

describe("image repository name handling", () => {
  it("prefixes a repository name with the registry mirror, unless it already names a registry", () => {
    const registry = { address: "r.example.com/mirror", login: undefined };
    assert.deepEqual(repositoriesFor("mesosphere/mesos-master", registry), [
      "r.example.com/mirror/mesosphere/mesos-master",
    ]);
    assert.deepEqual(repositoriesFor("zookeeper", registry), [
      "r.example.com/mirror/library/zookeeper",
      "r.example.com/mirror/zookeeper",
    ]);
    assert.deepEqual(repositoriesFor("quay.io/a/b", registry), ["quay.io/a/b"]);
    assert.deepEqual(repositoriesFor("a/b", undefined), ["a/b"]);
  });

  it("splits a repository into a registry host and a name", () => {
    assert.deepEqual(splitRepository("zookeeper"), { host: "docker.io", name: "library/zookeeper" });
    assert.deepEqual(splitRepository("docker.io/zookeeper"), {
      host: "docker.io",
      name: "library/zookeeper",
    });
    assert.deepEqual(splitRepository("index.docker.io/a/b"), { host: "docker.io", name: "a/b" });
    assert.deepEqual(splitRepository("127.0.0.1:5000/a/b"), { host: "127.0.0.1:5000", name: "a/b" });
  });
});

describe("registry login", () => {
  /** Returns the keys under which the login for `address` is stored in the temporary Docker config. */
  const keyOf = (address: string): Promise<string[]> =>
    withLogin({ address, login: { username: "robot", password: "planted-41" } }, (config = "") => {
      const text = readFileSync(path.join(config, "config.json"), "utf8");
      return Promise.resolve(Object.keys((JSON.parse(text) as { auths: object }).auths));
    });

  it("stores credentials under the key that Docker expects for each registry", async () => {
    for (const address of ["docker.io", "index.docker.io", "docker.io/my"])
      assert.deepEqual(await keyOf(address), ["https://index.docker.io/v1/"], address);
    assert.deepEqual(await keyOf("registry.example.com:5000/mirror"), ["registry.example.com:5000"]);
  });
});

describe("pull error classification", () => {
  const machine = useFakeMachine();
  // Error messages from `docker pull`, each with its expected classification. The messages for containerd's
  // image store come from containerd core/remotes/docker/resolver.go, core/remotes/errors and client/pull.go.
  const pullErrors: readonly (readonly [string, PullFailureKind])[] = [
    ["manifest for mesosphere/mesos-master:9 not found: manifest unknown: manifest unknown", "absent"],
    ["name unknown: repository name not known to registry", "absent"],
    ["pull access denied for my/x, repository does not exist or may require 'docker login'", "denied"],
    ['Get "http://127.0.0.1:5000/v2/a/manifests/1": no basic auth credentials', "denied"],
    ["unauthorized: incorrect username or password", "denied"],
    [
      "[DEPRECATION NOTICE] Docker Image Format v1 and Docker Image manifest version 2, schema 1 support has been removed",
      "schema-1",
    ],
    [
      'not implemented: media type "application/vnd.docker.distribution.manifest.v1+prettyjws" is no longer supported since containerd v2.1, please rebuild the image',
      "schema-1",
    ],
    [
      "unexpected status from HEAD request to https://registry-1.docker.io/v2/library/nginx/manifests/latest: 429 Too Many Requests",
      "limited",
    ],
    ["no matching manifest for linux/arm64/v8 in the manifest list entries", "platform"],
    ["no match for platform in manifest: not found", "platform"],
    [
      "image with reference a:1 was found but does not match the specified platform: wanted linux/arm64",
      "platform",
    ],
    ["failed to read expected number of bytes: unexpected EOF", "damaged"],
    [
      "unexpected status from GET request to http://127.0.0.1:5000/v2/my/cut/blobs/sha256:41ac: 416 Requested Range Not Satisfiable",
      "damaged",
    ],
    ["toomanyrequests: You have reached your pull rate limit", "limited"],
    [
      'Get "https://registry-1.docker.io/v2/": dial tcp: lookup registry-1.docker.io: no such host',
      "unreachable",
    ],
    ['Get "http://127.0.0.1:5000/v2/": dial tcp 127.0.0.1:5000: connect: connection refused', "unreachable"],
    ["net/http: TLS handshake timeout", "unreachable"],
    ["x509: certificate signed by unknown authority", "unreachable"],
  ];
  for (const [errorText, why] of pullErrors)
    it(`returns "${why}" for: ${errorText.slice(0, 60)}`, async () => {
      machine.fail(/^docker pull /, errorText);
      assert.equal((await pull("my/mesos:1", undefined, quietOptions))?.why, why);
    });
});
