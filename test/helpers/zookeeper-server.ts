import { zookeeperImage } from "../../core/images/sources/zookeeper";
import { docker } from "../../core/engine/docker";
import { quietOptions, Scratch, uniqueName } from "./harness";
import { addressOf } from "./mesos";
import { readNode } from "./zookeeper-client";

/** A real ZooKeeper server in its own container. */
export class ZookeeperServer implements AsyncDisposable {
  private constructor(
    readonly container: string,
    /** The server's `host:port`. */
    readonly address: string,
  ) {}

  /** Starts a server and waits until it responds. */
  static async start(): Promise<ZookeeperServer> {
    using scratch = new Scratch();
    const image = await zookeeperImage({ version: undefined }, quietOptions);
    const container = uniqueName("test-zookeeper");
    const lines = [
      "tickTime=500",
      "dataDir=/data",
      "clientPort=2181",
      "maxClientCnxns=0",
      "admin.enableServer=false",
    ];
    const config = scratch.file("zoo.cfg", `${lines.join("\n")}\n`);
    await docker(["create", "--name", container, image.id]);
    await docker(["cp", config, `${container}:/conf/zoo.cfg`]);
    await docker(["start", container]);
    const server = new ZookeeperServer(container, await addressOf(container, 2181));
    await server.serves();
    return server;
  }

  /**
   * Waits for the server by reading the root znode, which always exists. The read is retried, because a
   * client that connects too early may hang.
   */
  private async serves(): Promise<void> {
    const deadline = Date.now() + 90_000;
    for (;;) {
      try {
        await readNode(this.address, "/", 5);
        return;
      } catch (error) {
        if (Date.now() > deadline) throw error;
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await docker(["rm", "--force", "--volumes", this.container]);
  }
}
