import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { Duplex } from "node:stream";
import { connect } from "node:tls";
import { preloadLibrary } from "../../../core/images/sources/helper-images";
import { runProgram } from "../../../core/system/program";
import { quietOptions, Scratch } from "../../helpers/harness";
import { needsRoot } from "../../helpers/needs";
import { ownCertificate } from "../../unit/own-certificates";
import { keyLogPort } from "../../../core/model/node-settings";

/** A stand-in for Mesos, of which we have no build with an older OpenSSL. It sets up its context the same way. */
const serverSource = `
#include <openssl/ssl.h>
int main(int count, char** files) {
  SSL_library_init();
  SSL_CTX* context = SSL_CTX_new(SSLv23_method());
  SSL_CTX_set_session_id_context(context, (const unsigned char*)"id", 2);
  SSL_CTX_use_certificate_chain_file(context, files[1]);
  SSL_CTX_use_PrivateKey_file(context, files[2], SSL_FILETYPE_PEM);
  SSL* connection = SSL_new(context);
  SSL_set_rfd(connection, 0);
  SSL_set_wfd(connection, 1);
  return SSL_accept(connection) != 1 || getchar() < 0;
}`;

describe("the library that logs TLS keys", function () {
  this.timeout(900_000);

  for (const release of ["1.0.2", "1.1.1", "3"])
    needsRoot("listen on the discard port").it(
      `logs the secret of a server with OpenSSL ${release}`,
      async () => {
        using scratch = new Scratch();
        const at = (name: string): string => scratch.at(name);
        const install = ["create", "-y", "-p", at("env"), "--override-channels", "-c", "conda-forge"];
        const installed = await runProgram("micromamba", [...install, `openssl=${release}`], {
          timeout: 600,
        });
        assert.equal(installed.code, 0, installed.stderr);
        writeFileSync(at("key-log.so"), await preloadLibrary("key-log", "x86_64", quietOptions), "base64");
        await ownCertificate(scratch.path, "node");

        await using listener = createSocket("udp4");
        await once(listener.bind(keyLogPort, "127.9.0.1"), "listening");
        const logged = once(listener, "message", { signal: AbortSignal.timeout(60_000) });
        const env = { LD_PRELOAD: at("key-log.so"), MESOS_MATRIX_KEY_LOG: "127.9.0.1" };
        const library = [
          `-I${at("env/include")}`,
          `-L${at("env/lib")}`,
          `-Wl,-rpath,${at("env/lib")}`,
          "-lssl",
        ];
        execFileSync("cc", ["-o", at("server"), scratch.file("server.c", serverSource), ...library]);
        using server = spawn(at("server"), [at("node.pem"), at("node.key")], { env });
        // @ts-expect-error -- Node takes a pair of its own streams too, but its types list only web streams
        const socket = Duplex.from({ readable: server.stdout, writable: server.stdin });
        const client = connect({ socket, maxVersion: "TLSv1.2", rejectUnauthorized: false });
        const lines: string[] = [];
        client.on("keylog", (line) => lines.push(String(line).trim()));
        const [actual] = await Promise.all([logged, once(client, "secureConnect")]);
        client.on("error", () => undefined);
        assert.equal(String(actual[0]), lines.at(-1));
      },
    );
});
