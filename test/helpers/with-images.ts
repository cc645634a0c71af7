import { apacheImage } from "../../core/images/sources/apache/apache";
import { zookeeperImage } from "../../core/images/sources/zookeeper";
import { quietOptions } from "./harness";

/** Builds the images of `npm start` if they are missing, so that the first build does not count against a test's timeout. */
export function withImages(): void {
  before("build the images", async function () {
    this.timeout(1_800_000);
    await buildImages();
  });
}

export async function buildImages(): Promise<void> {
  for (const release of ["1.11.0", "1.8.1", "1.4.3"]) await apacheImage(release, quietOptions);
  await zookeeperImage({ version: undefined }, quietOptions);
}
