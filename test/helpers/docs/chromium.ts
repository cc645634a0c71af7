import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";
import type { Readable, Writable } from "node:stream";
import { pathToFileURL } from "node:url";
import { until } from "../until";

/** One tab of a headless Chromium. Set CHROMIUM if the browser is not called `chromium` on your PATH. */
export interface Browser extends AsyncDisposable {
  /** Sends a command of the DevTools protocol. */
  send<Result>(method: string, params?: object): Promise<Result>;
  open(file: string, width: number): Promise<void>;
  /** Evaluates an expression in the page, and waits for it if it is a promise. */
  evaluate<Result>(expression: string): Promise<Result>;
  /** Takes a PNG of the page between two heights. */
  screenshot(top: number, bottom: number, scale?: number): Promise<Buffer>;
}

interface Target {
  readonly targetId: string;
  readonly url?: string;
}

interface Reply {
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

export const headlessArguments = [
  ...["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--hide-scrollbars"],
  ...["--disable-background-networking", "--disable-component-update", "--disable-sync"],
  // Disable Chromium's sandbox when running as root, because Chromium otherwise refuses to start.
  ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
  "--remote-debugging-pipe",
];

export async function startBrowser(): Promise<Browser> {
  const profile = mkdtempSync(path.join(tmpdir(), "chromium-"));
  const args = [...headlessArguments, `--user-data-dir=${profile}`];
  const child = spawn(process.env.CHROMIUM ?? "chromium", args, {
    stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
  });
  await once(child, "spawn");
  const exited = once(child, "exit").then(() =>
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 }),
  );
  return control(child.stdio[3] as Writable, child.stdio[4] as Readable, exited);
}

/** Controls a running Chromium through its debugging pipe: the tab that shows `url`, or by default a new one. */
export async function control(
  commands: Writable,
  replies: Readable,
  exited: Promise<unknown>,
  url?: string,
): Promise<Browser> {
  const waiting = new Map<number | undefined, (reply: Reply) => void>();
  let rest = "";
  replies.setEncoding("utf8").on("data", (text: string) => {
    const parts = (rest + text).split("\0");
    rest = parts.pop() ?? "";
    for (const reply of parts.map((part) => JSON.parse(part) as Reply)) waiting.get(reply.id)?.(reply);
  });
  const request = async <Result>(method: string, params: object, sessionId?: string): Promise<Result> => {
    const id = waiting.size + 1;
    const answered = new Promise<Reply>((resolve) => waiting.set(id, resolve));
    commands.write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    const gone = exited.then((): Reply => ({ error: { message: "Chromium has exited" } }));
    const { result, error } = await Promise.race([answered, gone]);
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result as Result;
  };
  const existing = async (): Promise<Target | undefined> =>
    (await request<{ targetInfos: Target[] }>("Target.getTargets", {})).targetInfos.find(
      (one) => one.url === url,
    );
  const { targetId } = await (url === undefined
    ? request<Target>("Target.createTarget", { url: "about:blank" })
    : until(`a tab with ${url}`, existing, 180, 250));
  const { sessionId } = await request<{ sessionId: string }>("Target.attachToTarget", {
    targetId,
    flatten: true,
  });

  const send: Browser["send"] = (method, params = {}) => request(method, params, sessionId);
  const evaluate = async <Result>(expression: string): Promise<Result> => {
    const { result, exceptionDetails } = await send<{ result: { value: Result }; exceptionDetails?: object }>(
      "Runtime.evaluate",
      { expression, awaitPromise: true, returnByValue: true },
    );
    if (exceptionDetails !== undefined) throw new Error(`${expression}: ${JSON.stringify(exceptionDetails)}`);
    return result.value;
  };
  return {
    send,
    evaluate,
    async open(file, width) {
      await send("Emulation.setDeviceMetricsOverride", {
        width,
        height: 900,
        deviceScaleFactor: 1,
        mobile: false,
      });
      await send("Page.navigate", { url: pathToFileURL(file).href });
      await evaluate(
        `document.readyState === "complete" || new Promise((done) => addEventListener("load", () => done()))`,
      );
    },
    async screenshot(top, bottom, scale = 1) {
      const clip = { x: 0, y: top, width: await evaluate<number>("innerWidth"), height: bottom - top, scale };
      const { data } = await send<{ data: string }>("Page.captureScreenshot", {
        clip,
        captureBeyondViewport: true,
      });
      return Buffer.from(data, "base64");
    },
    async [Symbol.asyncDispose]() {
      await request("Browser.close", {}).catch(() => undefined);
      await exited;
    },
  };
}
