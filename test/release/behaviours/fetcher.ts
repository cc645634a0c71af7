import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { fileServer, type Behaviour } from "./behaviour";
import { persistentVolume, type TaskSpec } from "./messages";
import { startServer } from "./web-task";

const program = "src/launcher/fetcher.cpp";
const libcurl = "3rdparty/stout/include/stout/net.hpp";
const agent = "src/slave/containerizer/fetcher.cpp";
const tests = "src/tests/fetcher_tests.cpp";
const cacheTests = "src/tests/fetcher_cache_tests.cpp";

export const fetcher: readonly Behaviour[] = [
  {
    title: "a download is saved as a non-executable file named after the last part of its URL",
    source: `${tests} OSNetUriTest, NoExtractNotExecutable`,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("some/folder/text"), scene.uri("empty")];
      assert.equal(
        await scene.output({ uris, shell: "cat text; stat -c %a:%s text empty" }),
        "text\n644:5\n644:0",
      );
    },
  },
  {
    title: "a download that is shorter than its Content-Length fails the task",
    source: libcurl,
    evidence: "recorded",
    sample: true,
    test: (scene) => scene.failsToFetch({ uris: [scene.uri("cut/file")] }),
  },
  {
    title: "a chunked download without its last chunk fails the task",
    source: libcurl,
    evidence: "recorded",
    test: (scene) => scene.failsToFetch({ uris: [scene.uri("cut-chunks/file")] }),
  },
  {
    title: "an HTTP error fails the task, and stderr names the URI and the status",
    source: `${tests} LogFailureToStderr`,
    evidence: "recorded",
    test: async (scene) => {
      const stderr = await scene.failsToFetch({ uris: [scene.uri("text"), scene.uri("missing")] });
      assert.match(stderr, /Failed to fetch '[^']+\/missing': .*404/);
    },
  },
  {
    title: "a 2xx status other than 200 fails the task",
    source: program,
    evidence: "recorded",
    test: async (scene) => {
      await scene.failsToFetch({ uris: [scene.uri("status/204/file")] });
      await scene.failsToFetch({ uris: [scene.uri("status/206/file")] });
    },
  },
  {
    title: "all redirect statuses are followed, and the file is named after the original URL",
    source: libcurl,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("redirect/301/redirect/302/redirect/303/redirect/307/redirect/308/text")];
      assert.equal(await scene.output({ uris, shell: "cat text" }), "text");
    },
  },
  {
    title: "a chain of 60 redirects is followed",
    source: libcurl,
    evidence: "recorded",
    test: async (scene) => {
      assert.equal(await scene.output({ uris: [scene.uri("hops/60/first")], shell: "cat first" }), "text");
    },
  },
  {
    title: "credentials in the URL are decoded and sent as basic authentication",
    source: libcurl,
    evidence: "recorded",
    sample: true,
    test: async (scene) => {
      const value = `${scene.stage.files.replace("//", "//jane:p%40ss@")}/login/text`;
      assert.equal(await scene.output({ uris: [{ value }], shell: "cat text" }), "text");
    },
  },
  {
    title: "a query, brackets and percent signs are sent as written and stay in the file name",
    source: agent,
    evidence: "recorded",
    test: async (scene) => {
      const name = "a%20b?v=[1-2]&w={x,y}";
      const uris = [scene.uri(`echo/${name}`)];
      assert.equal(await scene.output({ uris, shell: `cat '${name}'` }), `/echo/${name}`);
    },
  },
  {
    title: "spaces before a URL are ignored",
    source: `${tests} OSNetUriSpaceTest`,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [{ value: `  ${scene.stage.files}/text` }];
      assert.equal(await scene.output({ uris, shell: "cat text" }), "text");
    },
  },
  {
    title: "a URL that ends with a slash fails the task",
    source: agent,
    evidence: "recorded",
    test: (scene) => scene.failsToFetch({ uris: [scene.uri("echo/folder/")] }),
  },
  {
    title: "a response with a Content-Encoding is saved without being decoded",
    source: libcurl,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("encoded/notes.txt.gz", { extract: false })];
      assert.equal(await scene.output({ uris, shell: "gunzip -c notes.txt.gz" }), "notes");
    },
  },
  {
    title: "a later download with the same name overwrites the file without truncating it",
    source: libcurl,
    evidence: "recorded",
    test: async (scene) => {
      const uris = ["script", "text"].map((name) => scene.uri(name, { output_file: "same" }));
      assert.equal(await scene.output({ uris, shell: "cat same" }), "text\nn/sh\necho started");
    },
  },
  {
    title: "an FTP URL is downloaded",
    source: "docs/fetcher.md",
    evidence: "recorded",
    test: async (scene) => {
      using server = await fileServer(scene.stage.host, "ftp");
      assert.equal(
        await scene.output({ uris: [{ value: `${server.url}/text` }], shell: "cat text" }),
        "text",
      );
    },
  },
  {
    title: "an HTTPS server with an unknown certificate fails the task",
    source: libcurl,
    evidence: "recorded",
    test: async (scene) => {
      await startServer(scene, "https");
      const stderr = await scene.failsToFetch({ uris: [{ value: `https://127.0.0.1:${scene.port}/text` }] });
      assert.match(stderr, /certificate/);
    },
  },
  {
    title: "downloads use the agent's http_proxy and no_proxy variables rather than the task's",
    source: `${agent}, ${libcurl}`,
    evidence: "recorded",
    test: async (scene) => {
      await startServer(scene, "http", inlineServer(31_999));
      const uris = [{ value: "http://127.0.0.2:31999/far" }, { value: "http://127.0.0.1:31999/text" }];
      const env = { no_proxy: "*" };
      const output = await scene.output({ uris, env, shell: "cat far text", agent: "proxy" });
      assert.equal(output, "proxied http://127.0.0.2:31999/far\ntext");
    },
  },
  {
    title: "a download that stalls for --fetcher_stall_timeout fails the task",
    source: libcurl,
    evidence: "recorded",
    test: async (scene) => {
      await startServer(scene, "http", inlineServer(scene.port));
      await scene.failsToFetch({
        uris: [{ value: `http://127.0.0.1:${scene.port}/stall/file` }],
        agent: "proxy",
      });
    },
  },
  {
    title: "an hdfs:// URI fails the task if the agent has no Hadoop client",
    source: `${program}, src/hdfs/hdfs.cpp`,
    evidence: "recorded",
    test: async (scene) => {
      const stderr = await scene.failsToFetch({ uris: [{ value: "hdfs://127.0.0.1/file" }] });
      assert.match(stderr, /Failed to create HDFS client/);
      assert.equal(stderr.includes("Hadoop client is not available"), scene.since("1.5.0"));
    },
  },
  {
    title: "a local file is copied from an absolute path or a file:// URI",
    source: `${tests} AbsoluteFilePath, FileURI, FileLocalhostURI`,
    evidence: "recorded",
    test: async (scene) => {
      const uris = ["/etc/passwd", "file:///etc/group", "file://localhost/etc/shells"].map((value) => ({
        value,
      }));
      await scene.output({ uris, shell: "for f in passwd group shells; do cmp $f /etc/$f || exit; done" });
    },
  },
  {
    title: "a copied file keeps its mode",
    source: "3rdparty/stout/include/stout/os/posix/copyfile.hpp",
    evidence: "recorded",
    sample: true,
    test: async (scene) => {
      assert.equal(await scene.output({ uris: [{ value: "/bin/echo" }], shell: "./echo copied" }), "copied");
    },
  },
  {
    title: "percent signs in a file URI are not decoded",
    source: agent,
    evidence: "recorded",
    test: async (scene) => {
      const folder = await scene.output({ shell: "echo literal > a%20b; echo decoded > 'a b'; pwd" });
      assert.equal(
        await scene.output({ uris: [{ value: `file://${folder}/a%20b` }], shell: "cat a%20b" }),
        "literal",
      );
    },
  },
  {
    title: "a URI that points to a missing file or to a folder fails the task",
    source: `${tests} NonExistingFile`,
    evidence: "recorded",
    test: async (scene) => {
      await scene.failsToFetch({ uris: [{ value: "/no/such/file" }] });
      await scene.failsToFetch({ uris: [{ value: "/etc/apt" }] });
    },
  },
  {
    title: "a relative path is resolved against --frameworks_home and fails without that flag",
    source: `${tests} RelativeFilePath`,
    evidence: "recorded",
    test: async (scene) => {
      await scene.output({ uris: [{ value: "passwd" }], shell: "cmp passwd /etc/passwd", agent: "proxy" });
      await scene.failsToFetch({ uris: [{ value: "etc/passwd" }] });
      await scene.failsToFetch({ uris: [{ value: "file://etc/passwd" }], agent: "proxy" });
    },
  },
  {
    title: "files are fetched with the permissions of the task's user",
    source: `${tests} ROOT_UNPRIVILEGED_USER_RootProtectedFileURI`,
    evidence: "recorded",
    test: async (scene) => {
      const command = { user: "nobody" };
      const uris = [scene.uri("text"), scene.uri("one.tar")];
      assert.equal(
        await scene.output({ uris, command, shell: "stat -c %U text from-tar" }),
        "nobody\nnobody",
      );
      await scene.failsToFetch({ uris: [{ value: "/etc/shadow" }], command });
    },
  },
  {
    title: "`executable: true` makes a file executable for all users and prevents unpacking",
    source: `${tests} NoExtractExecutable`,
    evidence: "recorded",
    test: async (scene) => {
      const uris = ["script", "one.tar"].map((name) => scene.uri(name, { executable: true }));
      const shell = "./script; stat -c %a one.tar; test ! -e from-tar";
      assert.equal(await scene.output({ uris, shell }), "started\n755");
    },
  },
  {
    title: "output_file renames a file and creates its folders",
    source: `${tests} CustomOutputFileSubdirectory`,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("text", { output_file: "a/b/renamed" })];
      assert.equal(await scene.output({ uris, shell: "cat a/b/renamed; test ! -e text" }), "text");
    },
  },
  {
    title: 'output_file can leave the sandbox through ".."',
    source: program,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("text", { output_file: "../text" })];
      assert.equal(await scene.output({ uris, shell: "cat ../text" }), "text");
    },
  },
  {
    title: "output_file can point into a persistent volume",
    source: `${program}, src/slave/containerizer/mesos/isolators/filesystem/posix.cpp`,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("text", { output_file: "volume/text" })];
      assert.equal(await scene.output({ ...persistentVolume(), uris, shell: "cat volume/text" }), "text");
    },
  },
  {
    title: "a cached URI is downloaded once per user, and an uncached URI every time",
    source: `${cacheTests} HttpCachedSerialized, HttpMixed`,
    evidence: "recorded",
    test: async (scene) => {
      const counter = `count/${randomUUID()}/number`;
      const fetch = (cache: boolean, user: string): Promise<string> =>
        scene.output({ uris: [scene.uri(counter, { cache })], command: { user }, shell: "cat number" });
      assert.deepEqual([await fetch(true, "root"), await fetch(true, "root")], ["1", "1"]);
      assert.deepEqual([await fetch(true, "nobody"), await fetch(false, "root")], ["2", "3"]);
    },
  },
  {
    title: "`executable` and `output_file` affect only the sandbox's copy of a cached file",
    source: `${cacheTests} CachedCustomOutputFileWithSubdirectory`,
    evidence: "recorded",
    test: async (scene) => {
      const first = scene.uri("cached/script", { cache: true, executable: true, output_file: "bin/run" });
      assert.equal(await scene.output({ uris: [first], shell: "bin/run" }), "started");
      const second = scene.uri("cached/script", { cache: true });
      assert.equal(await scene.output({ uris: [second], shell: "stat -c %a script" }), "644");
    },
  },
  {
    title: "a download that was cut short does not stay in the cache",
    source: agent,
    evidence: "recorded",
    test: async (scene) => {
      const uris = [scene.uri("cut/cached", { cache: true })];
      await scene.failsToFetch({ uris });
      await scene.failsToFetch({ uris });
    },
  },
];

/**
 * Returns a task that runs server.py on the "proxy" agent. The script is passed in an environment variable,
 * because that agent's HTTP proxy prevents it from downloading the script from this machine.
 */
function inlineServer(port: number): TaskSpec {
  const env = { SERVER: readFileSync(path.join(packageRoot, "test/release/behaviours/server.py"), "utf8") };
  const shell = `printf %s "$SERVER" > server.py; exec python3 server.py 127.0.0.1 ${port}`;
  return { shell, env, uris: [], agent: "proxy" };
}
