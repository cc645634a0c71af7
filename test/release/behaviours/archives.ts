import assert from "node:assert/strict";
import type { Behaviour } from "./behaviour";

const program = "src/launcher/fetcher.cpp";
const libarchive = `${program}, 3rdparty/stout/include/stout/archiver.hpp`;
const tests = "src/tests/fetcher_tests.cpp";

/**
 * Wraps a shell command so that it first empties the task's stdout. Before Mesos 1.7.0, unzip writes its file
 * list there.
 */
const afterUnzip = (shell: string): string => `exec > stdout; ${shell}`;

export const archives: readonly Behaviour[] = [
  {
    title: "an archive with any documented suffix is unpacked without being deleted",
    source: "docs/fetcher.md",
    evidence: "recorded",
    sample: true,
    test: async (scene) => {
      const suffixes = ["tar", "tgz", "tar.gz", "tbz2", "tar.bz2", "txz", "tar.xz", "zip"];
      const uris = suffixes.map((suffix) => scene.uri(`one.${suffix}`));
      await scene.output({ uris, shell: `ls ${suffixes.map((one) => `one.${one} from-${one}`).join(" ")}` });
    },
  },
  {
    title: "a file is not unpacked if it has an unknown suffix, a URL query or `extract: false`",
    source: "docs/fetcher.md",
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("one.jar"), scene.uri("one.tgz?v=1"), scene.uri("one.tar", { extract: false })];
      assert.equal(
        await scene.output({ uris, shell: "ls -d one* from*; true" }),
        "one.jar\none.tar\none.tgz?v=1",
      );
    },
  },
  {
    title: "an archive is recognised by its output_file suffix and unpacked into the sandbox root",
    source: `${tests} UseCustomOutputFile`,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("one.jar?v=1", { output_file: "lib/one.zip" })];
      assert.equal(await scene.output({ uris, shell: afterUnzip("cat from-jar") }), "inside");
    },
  },
  {
    title: "a .gz file is decompressed into the same folder",
    source: `${tests} ExtractGzipFile`,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("notes.txt.gz")];
      assert.equal(await scene.output({ uris, shell: "test -e notes.txt.gz && cat notes.txt" }), "notes");
    },
  },
  {
    title: "a symbolic link in a zip file stays a link",
    source: libarchive,
    evidence: "recorded",
    sample: true,
    test: async (scene) => {
      const output = await scene.output({
        uris: [scene.uri("links.zip")],
        shell: afterUnzip("readlink bin/java; bin/java"),
      });
      assert.equal(output, "../jre/bin/java\nstarted");
    },
  },
  {
    title: "files and folders in a zip file keep their modes",
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      const shell = afterUnzip("stat -c %a private private/key run");
      assert.equal(await scene.output({ uris: [scene.uri("modes.zip")], shell }), "700\n600\n755");
    },
  },
  {
    title: "before 1.7.0 the files of a zip file are listed in the task's stdout",
    source: program,
    evidence: "recorded",
    test: async (scene) => {
      const output = await scene.output({ uris: [scene.uri("one.zip")], shell: "true" });
      assert.equal(output.includes("from-zip"), !scene.since("1.7.0"));
    },
  },
  {
    title: "files in a zip file keep their timestamps",
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      assert.equal(
        await scene.output({ uris: [scene.uri("one.zip")], shell: afterUnzip("date -r from-zip +%F") }),
        "2001-06-15",
      );
    },
  },
  {
    title: "the last of two zip entries with the same name wins",
    source: `${tests} UNZIP_ExtractFileWithDuplicatedEntries`,
    evidence: "recorded",
    test: async (scene) => {
      assert.equal(
        await scene.output({ uris: [scene.uri("twice.zip")], shell: afterUnzip("cat file") }),
        "second",
      );
    },
  },
  {
    title: "a damaged, truncated or uncompressed archive fails the task",
    source: `${tests} UNZIP_ExtractInvalidFile`,
    evidence: "recorded",
    test: async (scene) => {
      for (const name of ["damaged.zip", "half.tar.gz", "plain.gz"])
        await scene.failsToFetch({ uris: [scene.uri(name)] });
    },
  },
  {
    title: "symbolic and hard links in a tar file stay links",
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      const shell = "readlink soft; test hard -ef file";
      assert.equal(await scene.output({ uris: [scene.uri("links.tar")], shell }), "file");
    },
  },
  {
    title: "since 1.7.0 unpacking as root ignores stored owners and applies the umask",
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      const output = await scene.output({ uris: [scene.uri("owned.tar")], shell: "stat -c %u:%a file" });
      assert.equal(output, scene.since("1.7.0") ? "0:755" : "1234:777");
    },
  },
  {
    title: "since 1.7.0 a zip file is unpacked even if it is named .tar.gz",
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("zip-inside.tar.gz")];
      if (scene.since("1.7.0")) await scene.output({ uris, shell: "cat from-zip" });
      else await scene.failsToFetch({ uris });
    },
  },
  {
    title: 'an absolute entry path stays in the sandbox, and ".." fails the task except on 1.7.0 to 1.7.2',
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      assert.equal(
        await scene.output({ uris: [scene.uri("absolute.tar")], shell: "cat opt-of-task/file" }),
        "inside",
      );
      const uris = [scene.uri("parent.tar")];
      if (scene.since("1.7.0") && !scene.since("1.7.3")) await scene.output({ uris, shell: "cat ../file" });
      else await scene.failsToFetch({ uris });
    },
  },
  {
    title: "a cached archive is unpacked into the sandbox without being copied there",
    source: "src/tests/fetcher_cache_tests.cpp LocalCachedExtract",
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("cached/one.tgz", { cache: true })];
      assert.equal(await scene.output({ uris, shell: "test ! -e one.tgz && cat from-tgz" }), "inside");
    },
  },
  {
    title: "an entry below a symbolic link is unpacked into the link's target",
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      assert.equal(
        await scene.output({ uris: [scene.uri("below-link.tar")], shell: "cat real/file" }),
        "inside",
      );
    },
  },
  {
    title: "since 1.7.0 a name outside ASCII fails the task, and in a GNU tar file it crashes the fetcher",
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      for (const [name, status] of [
        ["accents.tar", 1],
        ["accents.zip", 1],
        ["accents-gnu.tar", 134],
      ] as const) {
        const task = await scene.launch({ uris: [scene.uri(name)], shell: "cat café" });
        const { message = "" } = await task.ends(scene.since("1.7.0") ? "TASK_FAILED" : "TASK_FINISHED");
        assert.match(message, new RegExp(`exited with status ${scene.since("1.7.0") ? status : 0}$`));
      }
    },
  },
  {
    title: "since 1.7.0 the setuid and sticky bits are dropped",
    source: libarchive,
    evidence: "recorded",
    test: async (scene) => {
      const shell = "test -p fifo && stat -c %a setuid sticky readonly";
      const output = await scene.output({ uris: [scene.uri("special.tar")], shell });
      assert.equal(output, scene.since("1.7.0") ? "755\n755\n555" : "4755\n1777\n555");
    },
  },
  {
    title: "a .gz file is appended to an existing file",
    source: `${program}, 3rdparty/libprocess/src/posix/subprocess.cpp`,
    evidence: "read",
    test: async (scene) => {
      // An agent may merge URIs that differ only in output_file.
      const uris = ["first", "second"].map((folder) =>
        scene.uri(`notes.txt.gz?${folder}`, { output_file: `${folder}/n.gz` }),
      );
      assert.equal(await scene.output({ uris, shell: "cat n" }), "notes\nnotes");
    },
  },
];
