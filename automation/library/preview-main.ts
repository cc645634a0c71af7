// Runs one preview for `previewCluster`. Pulumi's inline program needs variables and patches that the caller must not get.
import "../../core/system/patches";
import { ConfigError } from "../../core/validation/problem";
import { errorMessage } from "../../core/base/errors";
import { expectedFailure } from "../../core/connection/failure";
import { previewDeployed } from "../preview/preview";
import type { PreviewJob, PreviewMessage } from "./preview-process";

const send = (message: PreviewMessage): Promise<unknown> =>
  new Promise((sent) => process.send?.(message, sent));

async function answer({ spec, file, refresh }: PreviewJob, signal: AbortSignal): Promise<PreviewMessage> {
  const onProgress = (line: string): void => void send({ line });
  try {
    return {
      report: await previewDeployed(spec, {
        file,
        against: undefined,
        yes: false,
        refresh,
        onProgress,
        signal,
      }),
    };
  } catch (error) {
    if (error instanceof ConfigError) return { problems: error.problems };
    const { kind, message = errorMessage(error) } = expectedFailure(error) ?? {};
    return { failure: message, isPrecondition: kind === "precondition" };
  }
}

const stop = new AbortController();
process.once("disconnect", () => stop.abort());
process.once("message", (job: PreviewJob) => {
  void answer(job, stop.signal)
    .then(send)
    .then(() => process.connected && process.disconnect?.());
});
