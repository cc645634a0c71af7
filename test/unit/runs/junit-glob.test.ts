// The library runs on the user's own Node, which may be 20.19. These tests hide the functions that it lacks.
import assert from "node:assert/strict";
import fs from "node:fs";
import * as path from "node:path";
import tls from "node:tls";
import { certificateFiles } from "../../../core/images/registry/schema-1/credentials";
import { collectTests } from "../../../automation/runs/junit/junit-collect";
import { trackProjectJunit } from "../../../automation/runs/junit/junit-project";
import { Scratch } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";

function without(module: object, name: string): Disposable {
  const before: unknown = Reflect.get(module, name);
  Reflect.set(module, name, undefined);
  return { [Symbol.dispose]: () => void Reflect.set(module, name, before) };
}

describe("on a Node without the functions of Node 22", () => {
  for (const junit of ["**/*.xml", "./target/**/TEST-*.{xml,junit}"]) {
    it(`the JUnit files that match ${junit} are copied and read`, () => {
      using scratch = new Scratch();
      using _ = without(fs, "globSync");
      const out = path.join(scratch.path, "results", "cell");
      const copy = trackProjectJunit({ junit, parallel: false }, { project: scratch.path, out });
      const written = ["target/TEST-a.xml", "target/deep/TEST-b.xml", "target/TEST-c.txt"];
      for (const file of [...written, "target/node_modules/TEST-d.xml"]) {
        fs.mkdirSync(path.join(scratch.path, path.dirname(file)), { recursive: true });
        scratch.file(file, `<testsuite name="s"><testcase name="${path.basename(file)}"/></testsuite>`);
      }
      assert.deepEqual(copy(), []);
      const { tests } = collectTests(out, junit);
      assert.deepEqual(
        tests?.cases.map(({ name }) => name),
        ["TEST-a.xml", "TEST-b.xml"],
      );
    });
  }

  it("the conversion of an old image still trusts this machine's certificates", async () => {
    using scratch = new Scratch();
    using _hidden = without(tls, "getCACertificates");
    using _env = withEnv({
      SSL_CERT_FILE: scratch.file("system.pem", "system"),
      NODE_EXTRA_CA_CERTS: scratch.file("extra.pem", "extra"),
    });
    assert.equal((await certificateFiles([]))["authorities/machine.pem"], "system\nextra");
  });
});
