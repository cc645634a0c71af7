// No release candidate after 1.11.0 exists, so the tests derive one: the real library of 1.11.0, with some of its plain
// strings overwritten. It is real Mesos in every other respect.
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../automation/clusters/images/sources/apache/apache";
import { docker } from "../../engine/docker";
import { quietOptions, uniqueName, type Scratch } from "./harness";

/** The commit of Mesos 1.11.0. */
export const releaseCommit = "04bc7ee1984d86fbb0bd782ccc69ce44c13ae4b9";

/** The derived build's version and commit, and the new name of one of its master flags. */
export const derived = {
  tag: "1.12.0-rc1",
  reports: "1.12.0",
  commit: "de21fedde21fedde21fedde21fedde21fedde21f",
  flag: "max_concluded_frameworks",
} as const;

const patch = `
import pathlib, sys
folder = pathlib.Path("/usr/lib/mesos/original")
library = (folder / "libmesos.so").read_bytes()
for old, new in zip(sys.argv[1::2], sys.argv[2::2]):
    assert len(old) == len(new) and (old + "\\0").encode() in library, old
    library = library.replace((old + "\\0").encode(), (new + "\\0").encode())
(folder / "libmesos.so").write_bytes(library)
(folder / "VERSION").write_text(sys.argv[2] + "\\n")
`;

/** Writes a Docker build context for the derived candidate, and returns its folder. */
export async function derivedContext(scratch: Scratch): Promise<string> {
  const { reference } = await apacheImage("1.11.0", quietOptions);
  const strings = [
    ["1.11.0", derived.reports],
    [releaseCommit, derived.commit],
    ["max_completed_frameworks", derived.flag],
  ];
  const command = JSON.stringify(["python3", "-c", patch, ...strings.flat()]);
  return path.dirname(scratch.file("Dockerfile", `FROM ${reference}\nRUN ${command}\n`));
}

/** Copies the master, the agent and their libraries out of the derived image, as `make install` would lay them out. */
export async function derivedTree(image: string, scratch: Scratch): Promise<string> {
  const pack = `mkdir -p /tmp/tree/{lib,usr/sbin}; cd /tmp/tree
    cp -L /usr/sbin/mesos-{master,agent} usr/sbin; cp -L /usr/lib/mesos/{libmesos.so,VERSION} lib
    cp -L $(LD_LIBRARY_PATH=/usr/lib/mesos ldd lib/libmesos.so | awk '/=>/ && $1 !~ /^lib(c|m|dl|rt|pthread|resolv)\\.so/ { print $3 }') lib
    tar -c . >/tmp/tree.tar`;
  const container = uniqueName("derived-tree");
  try {
    await docker(["run", "--name", container, image, "bash", "-ec", pack], { timeout: 120 });
    await docker(["cp", `${container}:/tmp/tree.tar`, scratch.path], { timeout: 120 });
  } finally {
    await docker(["rm", "--force", container]);
  }
  const folder = path.join(scratch.path, "tree");
  mkdirSync(folder);
  execFileSync("tar", ["-xf", path.join(scratch.path, "tree.tar"), "-C", folder]);
  return folder;
}
