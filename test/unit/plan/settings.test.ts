import assert from "node:assert/strict";
import { mapScalars } from "../../../core/validation/scalars";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { storedSettings } from "../../../core/plan/settings";
import { specOf } from "./edits";

describe("the settings that a stack stores", () => {
  const secret = { secret: { value: "hush" } };
  const written = specOf({
    target: { kind: "ssh", hosts: [{ address: "192.0.2.1", identity: "/home/jane/key" }] },
    masters: { flags: { acls: { file: "/home/jane/acls.json" } } },
    marathon: { version: "1.7.216" },
    containers: { db: { image: "postgres:16" } },
  });
  const [db] = written.containers!;
  const withSecrets = { flags: { credentials: secret }, env: { MESOS_CREDENTIAL: secret } };
  const spec: ClusterSpec = {
    ...written,
    flags: withSecrets.flags,
    passwords: { test: "hush" },
    registry: { address: "mirror.example", login: { username: "jane", password: secret } },
    masters: { ...written.masters, env: withSecrets.env },
    agents: [{ ...written.agents[0]!, ...withSecrets, image: { kind: "archive", file: "/home/jane/a.tar" } }],
    marathon: { ...written.marathon!, ...withSecrets },
    apps: [{ definition: { id: "/shop", apps: [{ id: "web", cmd: "serve", env: { KEY: secret } }] } }],
    containers: [
      {
        ...db!,
        env: { KEY: secret, FROM_SHELL: "hush" },
        privateEnv: { FROM_SHELL: "hush" },
        privateValues: ["hush"],
        files: [{ target: "/run/secrets/key", text: secret }],
        copies: [{ source: "/home/jane/init.sql", target: "/init.sql", readOnly: true }],
      },
    ],
  };

  it("have no secret, wherever it is", () => {
    assert.doesNotMatch(JSON.stringify(storedSettings(spec)), /hush/);
  });

  it("are the same for a colleague who has the files in another folder", () => {
    const moved = mapScalars(spec, (value) =>
      typeof value === "string" ? value.replace("/jane/", "/joe/") : value,
    );
    assert.notDeepEqual(moved, spec);
    assert.deepEqual(storedSettings(moved as ClusterSpec), storedSettings(spec));
  });
});
