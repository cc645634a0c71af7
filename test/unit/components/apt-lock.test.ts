import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import * as path from "node:path";
import { text } from "node:stream/consumers";
import { prepareVariables, script } from "../../../core/hosts/script";
import { listen } from "../../helpers/free-port";
import { Scratch } from "../../helpers/harness";
import { needsProgram } from "../../helpers/needs";

describe("Debian host preparation", () => {
  needsProgram("apt-get").it(
    "waits while another process holds the lock on apt's package lists",
    async () => {
      using scratch = new Scratch();
      const lists = path.join(scratch.path, "lists");
      mkdirSync(path.join(lists, "partial"), { recursive: true });
      // This server delays its response, so that the apt-get process that connects to it keeps holding the lock.
      const server = createServer();
      const port = await listen(server);
      /** Returns an environment in which apt uses package lists in the scratch folder. */
      const settings = (name: string, sources: string): NodeJS.ProcessEnv => {
        const lines = [
          `Dir::State::Lists "${lists}";`,
          `Dir::Cache "${scratch.path}";`,
          `Dir::Etc::SourceList "${scratch.file(`${name}.list`, sources)}";`,
          'Dir::Etc::SourceParts "/dev/null";',
          'APT::Sandbox::User "";',
        ];
        return { ...process.env, APT_CONFIG: scratch.file(`${name}.conf`, lines.join("\n")) };
      };
      const source = `deb [trusted=yes] http://127.0.0.1:${port} ./\n`;
      const holder = spawn("apt-get", ["-qq", "update"], {
        env: settings("holder", source),
        stdio: "ignore",
      });
      const [, asked] = (await once(server, "request")) as [unknown, ServerResponse];
      try {
        const host = { name: "h1", user: "root", needs: { cgroupV1: false, engineBelow: undefined } };
        // Pass an unknown argument, so that the script defines its functions without running any of them.
        const input = `${script(["prepare"], prepareVariables(host, "demo"))}\nupdate_lists apt && echo updated`;
        const preparing = spawn("sh", ["-s", "nothing"], { env: settings("waiting", "") });
        preparing.stdin.end(input);
        const output = text(preparing.stdout);
        const [notice] = (await once(preparing.stderr, "data")) as [Buffer];
        assert.equal(notice.toString(), "h1: waiting for another process that holds apt's lists\n");
        server.on("request", (_, answer: ServerResponse) => answer.writeHead(404).end());
        asked.writeHead(404).end();
        assert.equal(await output, "updated\n");
      } finally {
        holder.kill();
        server.closeAllConnections();
        server.close();
      }
    },
  );
});
