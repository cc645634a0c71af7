import assert from "node:assert/strict";
import type { EngineEvent } from "@pulumi/pulumi/automation";
import { shortened } from "../../../core/pulumi/failure";
import { errorText } from "../../../core/pulumi/stack";
import { expectedFailure } from "../../../core/connection/failure";

const urn = "urn:pulumi:a::mesos-matrix::mesos:cluster:MesosAgent$docker:index/container:Container::agent-1";

/** Returns the message that is shown when the Pulumi CLI fails. `err` describes how the process ended. */
function reported(err: object): string | undefined {
  const error = Object.assign(new Error("code: -2\n stdout: \n stderr: ..."), {
    commandResult: { stderr: "", err },
  });
  return expectedFailure(shortened(error, ["preview"]))?.message;
}

describe("Pulumi error formatting", () => {
  it("keeps only the error messages from Pulumi's output", () => {
    const stdout = [
      "Previewing update (a):",
      " +  docker:index:Container agent-1 create",
      "Diagnostics:",
      "  pulumi:pulumi:Stack (mesos-matrix-a):",
      "    error: the image is gone",
      "        at run (/clone/dist/index.js:10:3)",
      "    error: preview failed",
      "",
      "Resources:",
    ].join("\n");
    assert.equal(reported({ stdout, stderr: "" }), "pulumi preview failed: the image is gone");
  });

  it("prints a one-line message if Pulumi panics or is killed by a signal", () => {
    assert.equal(reported({ signal: "SIGKILL" }), "pulumi preview was killed by SIGKILL");
    const stderr = "panic: nil map\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:1 +0x1";
    assert.equal(reported({ stderr }), "pulumi preview failed: panic: nil map");
  });

  it("extracts the same message from both error events for a failed resource", () => {
    const texts = [
      "  sdk-v2/provider2.go:572: sdk.helper_schema: Unable to start container: provider=docker@5.2.0\n",
      `creating ${urn}: 1 error occurred:\n\t* Unable to start container\n\n`,
      "update failed\n",
    ].map((message) => errorText({ diagnosticEvent: { severity: "error", urn, message } } as EngineEvent));
    assert.deepEqual(texts, [
      "agent-1: Unable to start container",
      "agent-1: Unable to start container",
      undefined,
    ]);
  });
});
