import assert from "node:assert/strict";
import { createServer } from "node:http";
import { downloadJars } from "../../core/images/sources/maven/jars";
import { packagedZookeeper } from "../../core/images/sources/zookeeper";
import { zookeeperRelease } from "../../core/mesos/services/zookeeper-jars";
import { listen } from "../helpers/free-port";
import { quietOptions } from "../helpers/harness";

/** Downloads ZooKeeper 3.5 from a mirror that requires a login, and serves the same few bytes for every jar. */
async function downloadFromMirror(password: string): Promise<unknown> {
  await using mirror = createServer(({ url = "", headers }, response) => {
    if (headers.authorization !== `Basic ${btoa("robot:right-password")}`)
      response.writeHead(401, { "www-authenticate": 'Basic realm="mirror"' }).end();
    else if (url.endsWith(".jar")) response.end("altered");
    else response.writeHead(404).end();
  });
  const url = `http://127.0.0.1:${await listen(mirror)}/`;
  const settings = `\uFEFF<settings>\r
    <mirrors><mirror><id>ours</id><mirrorOf>*</mirrorOf><url>${url}</url></mirror></mirrors>\r
    <servers><server><id>ours</id><username>robot</username><password>\${env.LOGIN}</password></server></servers>\r
  </settings>`;
  const java = (await packagedZookeeper(quietOptions)).id;
  const request = { name: "ZooKeeper 3.5.10", jars: zookeeperRelease("3.5")?.jars ?? [], java };
  return await downloadJars(request, quietOptions, {
    env: { LOGIN: password },
    home: "/home/jane",
    read: (file) => (file === "/home/jane/.m2/settings.xml" ? Buffer.from(settings) : undefined),
  });
}

describe("a download with Maven from the user's mirror", function () {
  this.timeout(600_000);

  it("refuses a jar with another checksum", async () => {
    await assert.rejects(downloadFromMirror("right-password"), {
      message:
        /^ZooKeeper 3\.5\.10 cannot be built: zookeeper-3\.5\.10\.jar is not the published file \(its checksum .*\)\ncheck whether .* alters downloads$/,
    });
  });

  it("reports a refused login in two lines @long", async () => {
    await assert.rejects(downloadFromMirror("wrong-password"), {
      message:
        /^ZooKeeper 3\.5\.10 cannot be built: Maven failed: .*401.*\ncheck .* login in ~\/\.m2\/settings\.xml$/,
    });
  });
});
