import assert from "node:assert/strict";
import { prepareLibmesos, requirePlatform, setByUser } from "../../../core/checks/libmesos";
import { loadErrorHere } from "../../../core/checks/libmesos-loading";
import { portableCopies } from "../../../core/images/libmesos/portable-copy";
import { Scratch } from "../../helpers/harness";

const local = { libmesos: "1.8.1", target: { kind: "local" } } as const;

describe("libmesos setup for a test", () => {
  it("does not override libmesos variables that the user has set", async () => {
    const messages: string[] = [];
    const env = { MESOS_NATIVE_JAVA_LIBRARY: "/usr/lib/libmesos.so", LIBPROCESS_IP: "10.0.0.7" };
    const work = { onProgress: (line: string) => void messages.push(line), signal: undefined };
    assert.deepEqual(await prepareLibmesos(local, { image: undefined, env }, work), { setsAddress: false });
    assert.match(messages.join("\n"), /already set, so the test uses that library and not libmesos 1\.8\.1/);
  });

  it('overrides variables that "mesos-matrix env" exported for another cluster', () => {
    const env = {
      MESOS_NATIVE_JAVA_LIBRARY: `${portableCopies()}/1.4.3-0123/libmesos.so`,
      LIBPROCESS_IP: "10.200.0.1",
      MESOS_MATRIX_HOST_IP: "10.200.0.1",
    };
    assert.deepEqual(setByUser(env), { library: false, address: false });
  });

  it("suggests setting test.image if the platform cannot load libmesos", () => {
    assert.throws(() => requirePlatform("darwin", "x64"), /is macOS on x64\n.*test\.image/);
    assert.throws(() => requirePlatform("linux", "arm64"), /is linux on arm64\n.*test\.image/);
    requirePlatform("linux", "x64");
  });

  it("refuses a cluster that is reachable only through SSH tunnels", async () => {
    const remote = { ...local, target: { kind: "ssh" } } as const;
    await assert.rejects(
      prepareLibmesos(
        remote,
        { image: undefined, env: {} },
        { onProgress: () => undefined, signal: undefined },
      ),
      /masters cannot connect back/,
    );
  });

  it("shortens the dynamic loader's errors", async () => {
    using scratch = new Scratch();
    scratch.program("check", '#!/bin/sh\ncat "$1" >&2; exit 1');
    for (const [error, expected] of [
      [
        "libc.so.6: version `GLIBC_2.34' not found (required by /x/check)",
        "its system libraries lack GLIBC_2.34",
      ],
      [
        "libstdc++.so.6: cannot open shared object file: No such file or directory",
        "it has no libstdc++.so.6",
      ],
      ["exec /libmesos/check: no such file or directory", "it has no glibc for x86-64"],
    ] as const) {
      scratch.file("libmesos.so", error);
      assert.equal(await loadErrorHere(scratch.path), expected);
    }
  });
});
