import assert from "node:assert/strict";
import { macUser, Machine } from "./machine";

describe("the build of a Go program for containers", () => {
  it("builds a Linux binary, even on a Mac", async () => {
    using machine = new Machine();
    machine.program(
      "go",
      '[ "$1" = version ] && exit\nwhile [ "$1" != -o ]; do shift; done; echo "$GOOS" > "$2"',
    );
    const code = `
      const { binaries } = require("./packages/toolchain/pulumi-builds/binaries");
      require("./packages/toolchain/pulumi-builds/go-build").buildGoBinary({ ...binaries.clientV1, system: "linux" })
        .then((file) => console.log(require("node:fs").readFileSync(file, "utf8")));`;
    const { stdout } = await machine.script(macUser, code);
    assert.equal(stdout.trim(), "linux");
    assert.match(machine.calls().at(-1) ?? "", /^go build .* \.\/v1$/);
  });
});
