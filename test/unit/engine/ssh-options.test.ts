import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { pathOption, sshOptions } from "../../../core/ssh/login";
import { needsProgram } from "../../helpers/needs";

describe("ssh options", () => {
  needsProgram("ssh").it("pass a path with special characters to ssh unchanged", () => {
    for (const file of ["/job/fw%2Flogin/c", "/My Files/c#", '/a "b" 100%/it\'s']) {
      const settings = execFileSync("ssh", ["-G", "-F", "none", pathOption("ControlPath", file), "host"], {
        encoding: "utf8",
        stdio: ["ignore", "pipe", "ignore"],
      });
      assert.ok(settings.includes(`\ncontrolpath ${file}\n`), file);
    }
  });

  it("override only the settings that this ssh knows, and keep the user's timeout", () => {
    const login = {
      address: "a",
      port: 22,
      user: "u",
      hostKey: undefined,
      identity: undefined,
      knownHosts: undefined,
    };
    const given = (settings: Record<string, string>): string[] =>
      sshOptions(login, new Map(Object.entries(settings))).filter((one) =>
        /SessionType|ConnectTimeout/.test(one),
      );
    assert.deepEqual(given({ connecttimeout: "none" }), ["-oConnectTimeout=7"]);
    assert.deepEqual(given({ connecttimeout: "60", sessiontype: "none" }), ["-oSessionType=default"]);
  });
});
