// No release candidate after 1.11.0 exists, so the tests derive one: the real library of 1.11.0, with some of its plain
// strings overwritten. It is real Mesos in every other respect.
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { docker } from "../../core/engine/docker";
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

/** A script that lays out the image's programs below the folder $1, as `make install` would. */
const install = `mkdir -p "$1"/{sbin,lib/mesos,libexec}; cd "$1"
  cp /usr/sbin/mesos-{master,agent} sbin; cp -R /usr/libexec/mesos libexec
  cp -P /usr/lib/mesos/*.so.* lib/mesos; cp -L /usr/lib/mesos/{libmesos.so,VERSION} lib/mesos`;

/** Copies the derived image's Mesos, with all its libraries, into an install tree. Its executors need Python. */
export async function derivedTree(image: string, scratch: Scratch): Promise<string> {
  const libraries = `cd lib/mesos; find . -type l -delete
    LD_LIBRARY_PATH=/usr/lib/mesos ldd libmesos.so | awk '/=>/ && $1 !~ /^lib(c|m|dl|rt|pthread|resolv)\\.so/ { print $3 }' | xargs cp -L -t .`;
  const folder = scratch.at("tree");
  await copyOut(image, [`${install}; ${libraries}`, "/tmp/out/usr/local"], folder);
  return folder;
}

/** Packs the derived image's Mesos as a Debian package, which takes its libraries and Python from Debian. */
export async function derivedDeb(image: string, scratch: Scratch): Promise<string> {
  const root = scratch.at("deb");
  await copyOut(image, [install, "/tmp/out/usr"], root);
  return packDeb(root, { Depends: "python3, libcurl3-gnutls, libsvn1" });
}

/** Packs a folder as a Debian package next to it, and returns the package's path. */
export function packDeb(root: string, fields: Readonly<Record<string, string>> = {}): string {
  const control = {
    ...{ Package: "mesos", Version: "1.12.0~rc1", Architecture: "amd64" },
    ...{ Maintainer: "test", Description: "a candidate", ...fields },
  };
  mkdirSync(path.join(root, "DEBIAN"), { recursive: true });
  const lines = Object.entries(control).map(([name, value]) => `${name}: ${value}\n`);
  writeFileSync(path.join(root, "DEBIAN", "control"), lines.join(""));
  // dpkg-deb rejects the modes that a strict umask produces.
  execFileSync("chmod", ["-R", "a+rX", root]);
  execFileSync("dpkg-deb", ["--root-owner-group", "-Znone", "--build", root, `${root}.deb`]);
  return `${root}.deb`;
}

/** Runs a script in a container of the image, and copies what it wrote to /tmp/out into a new folder. */
async function copyOut(image: string, [script, prefix]: [string, string], folder: string): Promise<void> {
  const container = uniqueName("derived-files");
  try {
    await docker(["run", "--name", container, image, "bash", "-ec", script, "bash", prefix], {
      timeout: 120,
    });
    await docker(["cp", `${container}:/tmp/out`, folder], { timeout: 120 });
  } finally {
    await docker(["rm", "--force", container]);
  }
}
