import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import * as path from "node:path";
import { control, headlessArguments } from "./docs/chromium";
import { until } from "./until";
import { Scratch, start, succeeds } from "./harness";

/** The window that `connect --open` has opened. Disposing of it closes the browser, which must end the command. */
export interface ClusterBrowser extends AsyncDisposable {
  /** Waits until the page's text matches, and returns it. Set SCREENSHOTS to a folder to get a picture each time. */
  shows(pattern: RegExp): Promise<string>;
  /** Clicks the first link whose text matches, in a table row that contains `row`. */
  click(link: RegExp, row?: string): Promise<void>;
  /** Opens a URL, by default the start page. */
  go(url?: string): Promise<void>;
}

/** Runs a `mesos-matrix connect NAME --open` command line with a headless Chromium as the user's browser. */
export async function browse(commandLine: string): Promise<ClusterBrowser> {
  using scratch = new Scratch();
  const server = createServer().listen(0, "127.0.0.1").unref();
  await once(server, "listening");
  // The resolver's rule proves that the browser looks up no name itself.
  const program = scratch.program(
    "chromium",
    `#!/bin/bash
echo "$@" >"$0.arguments"
exec 3<>/dev/tcp/127.0.0.1/${(server.address() as AddressInfo).port} 4>&3
exec "\${CHROMIUM:-chromium}" ${headlessArguments.join(" ")} --window-size=1200,900 \\
  --host-resolver-rules="MAP * ~NOTFOUND, EXCLUDE 127.0.0.1" "$@"
`,
  );
  const { ended } = start(`bin/${commandLine}`.split(" "), { env: { BROWSER: program }, seconds: 900 });
  const failed = ended.then(({ stderr }) => assert.fail(stderr));
  const [pipe] = (await Promise.race([once(server, "connection"), failed]).finally(() => server.close())) as [
    Socket,
  ];
  pipe.on("error", () => undefined);
  const given = readFileSync(`${program}.arguments`, "utf8");
  const [, profile = "", startPage = ""] = /--user-data-dir=(\S+).* (\S+)/.exec(given) ?? assert.fail(given);
  const tab = await control(pipe, pipe, ended, startPage);
  // An expression fails if the page changes meanwhile.
  const read = <T>(expression: string): Promise<T | undefined> =>
    tab.evaluate<T>(expression).catch(() => undefined);
  // A busy browser shows the top of a page before it has parsed the rest.
  const text = async (): Promise<string> =>
    (await read<string>(`document.readyState === "loading" ? "" : document.body.innerText`)) ?? "";
  const waitFor = <T>(what: RegExp, probe: () => Promise<T | undefined>): Promise<T> =>
    until(String(what), probe, 120, 250).catch(async () =>
      assert.fail(`no ${what} on this page:\n${await text()}`),
    );
  return {
    async shows(pattern) {
      const shown = await waitFor(pattern, async () => pattern.exec(await text())?.input);
      const folder = process.env.SCREENSHOTS;
      if (folder !== undefined)
        writeFileSync(path.join(folder, `${Date.now()}.png`), await tab.screenshot(0, 900));
      return shown;
    },
    async click(link, row = "") {
      const place = await waitFor(link, () =>
        read<object>(`{
          const link = [...document.links].find((a) => ${link}.test(a.text) && a.closest("tr")?.innerText.includes(${JSON.stringify(row)}));
          link.scrollIntoView({ block: "center" });
          const { x, y } = link.getClientRects()[0];
          ({ x: x + 4, y: y + 4 });
        }`),
      );
      for (const type of ["mousePressed", "mouseReleased"])
        await tab.send("Input.dispatchMouseEvent", { type, button: "left", clickCount: 1, ...place });
    },
    async go(url = startPage) {
      await tab.send("Page.navigate", { url });
    },
    async [Symbol.asyncDispose]() {
      await tab[Symbol.asyncDispose]();
      await succeeds(ended);
      assert.ok(!existsSync(profile), "the browser's profile is left");
    },
  };
}
