import assert from "node:assert/strict";
import { mock } from "node:test";
import { prepareLibmesos, setByUser } from "../../../core/checks/libmesos";
import * as copies from "../../../core/images/libmesos/portable-copy";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";

const local = { libmesos: "1.8.1", target: { kind: "local" } } as const;

describe("libmesos setup for a test", () => {
  const machine = useFakeMachine();
  const quiet = { onProgress: () => undefined, signal: undefined };

  /** Prepares the library in the machine's folder, for a test on this platform. */
  function prepareOn(platform: NodeJS.Platform, arch: NodeJS.Architecture): Promise<unknown> {
    mock.property(process, "platform", platform);
    mock.property(process, "arch", arch);
    replace(copies, "portableCopy", () => machine.path);
    return prepareLibmesos(local, { image: undefined, env: { LIBPROCESS_IP: "192.0.2.7" } }, quiet);
  }

  it("does not override libmesos variables that the user has set", async () => {
    const messages: string[] = [];
    const env = { MESOS_NATIVE_JAVA_LIBRARY: "/usr/lib/libmesos.so", LIBPROCESS_IP: "10.0.0.7" };
    const work = { onProgress: (line: string) => void messages.push(line), signal: undefined };
    assert.deepEqual(await prepareLibmesos(local, { image: undefined, env }, work), { setsAddress: false });
    assert.match(messages.join("\n"), /already set, so the test uses that library and not libmesos 1\.8\.1/);
  });

  it('overrides variables that "mesos-matrix env" exported for another cluster', () => {
    const env = {
      MESOS_NATIVE_JAVA_LIBRARY: `${copies.portableCopies()}/1.4.3-0123/libmesos.so`,
      LIBPROCESS_IP: "10.200.0.1",
      MESOS_MATRIX_HOST_IP: "10.200.0.1",
    };
    assert.deepEqual(setByUser(env), { library: false, address: false });
  });

  for (const [platform, arch, message] of [
    ["darwin", "x64", /is macOS on x64\n.*test\.image/],
    ["linux", "arm64", /is linux on arm64\n.*test\.image/],
  ] as const)
    it(`suggests setting test.image for ${platform} on ${arch}`, () =>
      assert.rejects(prepareOn(platform, arch), message));

  it("refuses a cluster that is reachable only through SSH tunnels", async () => {
    const remote = { ...local, target: { kind: "ssh" } } as const;
    await assert.rejects(
      prepareLibmesos(remote, { image: undefined, env: {} }, quiet),
      /masters cannot connect back/,
    );
  });

  for (const [error, expected] of [
    [
      "libc.so.6: version `GLIBC_2.34' not found (required by /x/check)",
      "its system libraries lack GLIBC_2.34",
    ],
    ["libstdc++.so.6: cannot open shared object file: No such file or directory", "it has no libstdc++.so.6"],
    ["exec /libmesos/check: no such file or directory", "it has no glibc for x86-64"],
  ] as const)
    it(`shortens the dynamic loader's error to "${expected}"`, async () => {
      machine.program("check", '#!/bin/sh\ncat "$1" >&2; exit 1');
      machine.file("libmesos.so", error);
      await assert.rejects(prepareOn("linux", "x64"), ({ message }: Error) =>
        message.startsWith(`this machine cannot load libmesos 1.8.1: ${expected}\n`),
      );
    });
});
