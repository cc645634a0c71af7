import assert from "node:assert/strict";
import { createServer } from "node:http";
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { localBase } from "../../../core/images/debian-base";
import type { ImageOptions } from "../../../core/images/registry/look-up";
import { skopeoImage } from "../../../core/images/registry/schema-1/convert";
import { withSoftware } from "../../../core/images/sources/agent-software";
import { apacheImage } from "../../../core/images/sources/apache/apache";
import { carrierImage } from "../../../core/images/sources/carrier";
import { clusterdImage } from "../../../core/images/sources/clusterd";
import { debImage } from "../../../core/images/sources/deb";
import {
  dockerProxyImage,
  drillToolsImage,
  leaderProxyImage,
  preloadLibrary,
  relayImage,
  taskImage,
} from "../../../core/images/sources/helper-images";
import { installTreeImage } from "../../../core/images/sources/install-tree/install-tree";
import { javaVersions } from "../../../core/mesos/images/java";
import { thisMachine } from "../../../core/images/proxy/machine";
import { openjdkImage } from "../../../core/images/sources/openjdk";
import { withJava } from "../../../core/images/sources/java";
import { loadBalancerImage } from "../../../core/images/sources/load-balancer";
import { mesosDnsImage } from "../../../core/images/sources/mesos-dns";
import { simulatorImage } from "../../../core/images/sources/simulator";
import { userBuild } from "../../../core/images/sources/user-build";
import { packagedZookeeper, zookeeperImage } from "../../../core/images/sources/zookeeper";
import { docker, dockerStream } from "../../../core/engine/docker";
import { derivedDeb } from "../../helpers/derived-candidate";
import { listen } from "../../helpers/free-port";
import { quietOptions, Scratch, uniqueName } from "../../helpers/harness";
import { clusterdPackage, PackageRepository } from "../../helpers/package-repository";
import { releaseLink } from "../../../core/model/node-paths";

const options: ImageOptions = {
  ...quietOptions,
  onProgress: (line) => void process.stderr.write(`      ${line}\n`),
};
const nobody = ["--user", "65534:65534"];

/** Runs a shell script in a container that has no network, and returns all of its output. */
function shell(image: { id: string }, script: string, flags: readonly string[] = nobody): Promise<string> {
  const run = ["run", "--rm", "--init", "--network", "none", ...flags, "--entrypoint", "bash", image.id];
  return docker([...run, "-ec", script], { timeout: 180, both: true });
}

/**
 * Returns a script that starts a server, sends it a request once it is listening, and prints the response.
 */
function serving(server: string, port: number, request: string): string {
  return `${server} >/tmp/log 2>&1 &
    ask() { exec 3<>/dev/tcp/127.0.0.1/${port} && printf '${request}' >&3 && timeout 10 cat <&3 | grep .; }
    while kill -0 $! && ((SECONDS < 120)); do (ask) 2>/dev/null && exit; sleep 0.2; done
    cat /tmp/log >&2; exit 1`;
}

const get = (url: string): string => `GET ${url} HTTP/1.1\\r\\nHost: test\\r\\nConnection: close\\r\\n\\r\\n`;
const master = serving(
  "mesos-master --ip=127.0.0.1 --hostname=test --work_dir=/tmp/work",
  5050,
  get("/version"),
);

/** Our flags for Clusterd's Docker tasks name this folder, and an agent exits if it is missing. */
const cniFolder = "/etc/cni/net.d";

describe("the local image builder", function () {
  this.timeout(1_800_000);
  const apache = (): ReturnType<typeof apacheImage> => apacheImage("1.11.0", options);
  /**
   * The images that are unique to this run and are removed afterwards. All other images stay cached, as they
   * do for users.
   */
  const createdImages: string[] = [];
  after(async () => {
    for (const reference of createdImages) await docker(["rmi", reference]);
  });

  it("builds an apache image with a working master and executors", async () => {
    const image = await apache();
    assert.match(await shell(image, master), /"version":"1\.11\.0"/);
    const load =
      "cd /usr/libexec/mesos; test -x mesos-executor; python3 -c 'import mesos_tasks.command_executor'";
    assert.match(await shell(image, `${load}; docker --version`), /^Docker version/);
  });

  it("builds a drill image with working network tools", async () => {
    const script = "nft --version; ss --version; perl /opt/mesos-matrix/deafen.pl off";
    assert.match(await shell(await drillToolsImage(options), script), /^nftables v[^]*^ss utility/m);
  });

  it("builds a ZooKeeper image that starts a server", async () => {
    const config = "printf 'dataDir=/data\\nclientPort=2181\\nadmin.enableServer=false\\n' >/conf/zoo.cfg";
    const server = serving("sh /opt/mesos-matrix/entrypoint.sh", 2181, "srvr");
    const script = `${config}\n${server.replace("grep .", "grep Mode")}`;
    assert.match(await shell(await packagedZookeeper(options), script, []), /Mode: standalone/);
  });

  it("builds a simulator image that reports the requested Mesos version", async () => {
    const image = await simulatorImage("1.7.1", options);
    assert.match(await shell(image, `export SIMULATED_MESOS=1.7.1\n${master}`), /"version":"1\.7\.1"/);
  });

  it("builds a working master image from a signed Clusterd package", async () => {
    using scratch = new Scratch();
    await using repository = await PackageRepository.start();
    const release = "1.11.0-0.9.0";
    const deb = await clusterdPackage((await apache()).id, release, scratch.path);
    await repository.key("publisher");
    const packages = await repository.publish("noble", {
      deb,
      release,
      processor: "amd64",
      signedBy: "publisher",
    });
    const key = scratch.file("publisher.asc", repository.keyText("publisher"));
    const image = await clusterdImage({ kind: "clusterd", key, packages, base: localBase }, release, options);
    createdImages.push(image.reference);
    assert.match(await shell(image, `ls ${cniFolder}; ${master}`), /"version":"1\.11\.0"/);
  });

  it("builds a load balancer image that starts HAProxy and the Marathon bridge", async () => {
    const image = await loadBalancerImage({ version: undefined, image: { kind: "haproxy" } }, options);
    const output = await shell(image, "haproxy -v; node /opt/mesos-matrix/bridge.cjs || true");
    assert.match(output, /HAProxy version 2\.6[^]*usage: bridge/);
  });

  it("builds a Mesos-DNS image in which Mesos-DNS starts", async () => {
    const image = await mesosDnsImage({ version: "0.6.0", image: { kind: "go" } }, "1.7.3", options);
    assert.match(await shell(image, "/mesos-dns -help || true"), /-config string/);
  });

  it("builds a ZooKeeper image from Apache's jars", async () => {
    const image = await zookeeperImage({ version: "3.5", image: { kind: "apache" } }, options);
    assert.match(
      await shell(image, "java -cp '/opt/zookeeper/*' org.apache.zookeeper.Version"),
      /^3\.5\.10-/,
    );
  });

  it("builds an image for Docker apps in which a web server starts", async () => {
    const script = serving("busybox httpd -f -p 8000 -h /etc", 8000, get("/debian_version"));
    assert.match(await shell(await taskImage(options), script), /200 OK/);
  });

  it("builds an image in which the proxy of leader.mesos starts", async () => {
    const image = await leaderProxyImage(options);
    const output = await shell(image, "node /opt/mesos-matrix/leader-proxy.cjs /none.json || true");
    assert.match(output, /ENOENT.*none\.json/);
  });

  it("builds a Docker proxy image in which the proxy starts", async () => {
    const image = await dockerProxyImage(options);
    assert.match(
      await shell(image, "node /opt/mesos-matrix/docker-proxy.cjs /none.json || true"),
      /ENOENT.*none\.json/,
    );
  });

  it("builds a skopeo image that runs skopeo", async () => {
    assert.match(await shell(await skopeoImage(options), "skopeo --version"), /^skopeo version/);
  });

  it("builds a relay image that runs Node", async () => {
    assert.equal(await shell(await relayImage(options), "node -p 6*7"), "42\n");
  });

  it("builds a cgroup compatibility library that an agent can preload", async () => {
    const image = await apache();
    const library = await preloadLibrary("cgroup-view", (await shell(image, "uname -m")).trim(), options);
    const script = `echo ${library} | base64 -d >/tmp/view.so; LD_PRELOAD=/tmp/view.so mesos-agent --version`;
    assert.equal(await shell(image, script), "mesos 1.11.0\n");
  });

  it("runs the `install` commands on top of the agent image", async () => {
    const install = `# ${uniqueName("install")}\napt-get update -qq && apt-get install -y -qq hello\n`;
    const image = await withSoftware({ ...(await apache()), env: {} }, install, options);
    createdImages.push(image.reference);
    assert.match(await shell(image, "hello; mesos-agent --version"), /Hello, world!\nmesos 1\.11\.0/);
  });

  it('adds a Java runtime to both the "apache" image and custom images', async () => {
    const script = "java -version; cat /usr/lib/mesos/VERSION; test -r /usr/lib/libmesos-1.11.0.so";
    const image = await withJava({ ...(await apache()), env: {} }, options);
    assert.match(await shell(image, script), /^1\.11\.0$/m);
    const own = await withJava({ ...(await packagedZookeeper(options)), env: {} }, options);
    assert.match(await shell(own, "java -version"), /openjdk version/);
  });

  for (const version of javaVersions)
    it(`adds Java ${version}, which replaces an image's own even for a task with its own PATH`, async () => {
      const script =
        "ps >/dev/null && env -i PATH=/usr/bin:/bin java -version && $JAVA_HOME/bin/java -version";
      for (const base of [await apache(), await packagedZookeeper(options)]) {
        const image = await withJava({ ...base, env: {} }, options, version);
        const majors = (await shell(image, script)).match(/(?<=^openjdk version "(?:1\.)?)(?!1\.)\d+/gm);
        assert.deepEqual(majors?.map(Number), [version, version]);
      }
    });

  it("names the remedy, and no password, if the mirror of conda-forge refuses", async () => {
    const mirror = createServer((_, response) => response.writeHead(403).end());
    const port = await listen(mirror);
    const env = {
      ...process.env,
      CONDA_CHANNEL_ALIAS: `http://ann:kq7-mirror-word@127.0.0.1:${port}/t/kq7-token`,
    };
    try {
      // No image of this version is cached.
      await assert.rejects(
        openjdkImage(9, "linux/amd64", options, { ...thisMachine(), env }),
        ({ message }: Error) => {
          assert.match(message, /^Java 9 cannot be built: conda-forge: [^]*403[^]*channel_alias/);
          assert.doesNotMatch(message, /kq7/);
          return true;
        },
      );
    } finally {
      mirror.close();
    }
  });

  it("builds a working image from an install tree that has its libraries in /lib", async () => {
    using scratch = new Scratch();
    const folder = scratch.at("tree");
    mkdirSync(folder);
    const pack = `mkdir -p /tmp/tree/{lib,usr/sbin}; cd /tmp/tree; cp /usr/sbin/mesos-master usr/sbin; cp -L /usr/lib/mesos/{libmesos.so,VERSION} lib
      cp -L $(LD_LIBRARY_PATH=/usr/lib/mesos ldd lib/libmesos.so | awk '/=>/ && $1 !~ /^lib(c|m|dl|rt|pthread|resolv)\\.so/ { print $3 }') lib
      echo ${uniqueName("tree")} >usr/note; tar -c . >/tmp/tree.tar`;
    const container = uniqueName("images-tree");
    try {
      await dockerStream(["run", "--name", container, (await apache()).id, "bash", "-ec", pack], {
        timeout: 120,
      });
      await docker(["cp", `${container}:/tmp/tree.tar`, scratch.path], { timeout: 120 });
    } finally {
      await docker(["rm", "--force", container]);
    }
    execFileSync("tar", ["-xf", scratch.at("tree.tar"), "-C", folder]);
    const image = await installTreeImage(
      { kind: "installTree", folder, base: undefined },
      "master",
      "1.11.0",
      options,
    );
    createdImages.push(image.reference);
    assert.match(await shell(image, `ls ${cniFolder}; ${master}`), /"version":"1\.11\.0"/);
  });

  it("installs a Debian package, and carries its Mesos into an image for upgrades in place", async () => {
    using scratch = new Scratch();
    const release = await apache();
    const file = await derivedDeb(release.id, scratch);
    const installed = await debImage({ kind: "deb", file, base: undefined }, options);
    createdImages.push(installed.reference);
    assert.match(
      await shell(installed, `ls ${cniFolder}; ip -Version; curl --version; docker --version; ${master}`),
      /"version":"1\.11\.0"/,
    );
    const carrier = await carrierImage(
      { ...installed, env: {} },
      { ...release, env: {}, asked: "" },
      options,
    );
    createdImages.push(carrier.reference);
    assert.match(
      await shell(carrier, `ls ${releaseLink}${cniFolder}; ${releaseLink}/bin/${master}`),
      /"version":"1\.11\.0"/,
    );
  });

  it("passes build arguments to a user's Dockerfile", async () => {
    using scratch = new Scratch();
    const note = uniqueName("build");
    scratch.file("Dockerfile", `FROM ${localBase}\nARG NOTE\nRUN echo "$NOTE" >/note\n`);
    const source = {
      kind: "build",
      context: scratch.path,
      dockerfile: undefined,
      args: { NOTE: note },
    } as const;
    const image = await userBuild(source, options);
    createdImages.push(image.reference);
    assert.equal(await shell(image, "cat /note"), `${note}\n`);
    assert.equal((await userBuild(source, { ...options, refresh: true })).id, image.id);
  });
});
