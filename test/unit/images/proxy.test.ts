import assert from "node:assert/strict";
import { proxyRemedy, proxySettings } from "../../../core/images/proxy/settings";

const lower = (...args: Parameters<typeof proxySettings>) =>
  Object.fromEntries(
    Object.entries(proxySettings(...args).env).filter(([name]) => name === name.toLowerCase()),
  );

describe("proxy configuration for downloads", () => {
  it("sets no variables if no proxy address is configured", () => {
    assert.deepEqual(proxySettings({ no_proxy: "corp", http_proxy: " " }, { noProxy: "x" }).env, {});
  });

  it("sets each proxy variable in both upper and lower case", () => {
    assert.deepEqual(proxySettings({ HTTP_PROXY: "proxy:3128", NO_PROXY: ".corp, localhost" }).env, {
      http_proxy: "http://proxy:3128",
      HTTP_PROXY: "http://proxy:3128",
      no_proxy: ".corp,localhost,127.0.0.1",
      NO_PROXY: ".corp,localhost,127.0.0.1",
    });
    assert.equal(lower({ http_proxy: "p:1", no_proxy: "*" }).no_proxy, "*");
  });

  it("falls back to all_proxy only if it points to an HTTP proxy", () => {
    assert.equal(lower({ ALL_PROXY: "http://p:1" }).http_proxy, "http://p:1");
    assert.equal(lower({ ALL_PROXY: "socks5://p:1" }).http_proxy, undefined);
  });

  it("prefers the proxy in the docker client's config to proxy environment variables", () => {
    const env = { http_proxy: "http://127.0.0.1:1", https_proxy: "http://127.0.0.1:1" };
    assert.deepEqual(lower(env, { httpProxy: "http://172.17.0.1:1" }), {
      http_proxy: "http://172.17.0.1:1",
      no_proxy: "localhost,127.0.0.1",
    });
  });

  it("looks only at the host part of the URL to detect a loopback proxy", () => {
    const loopback = (address: string) => proxySettings({ https_proxy: address }).loopback;
    for (const address of ["localhost:3128", "http://a:b@c#@127.0.0.53:1/", "http://[::1]:1"])
      assert.ok(loopback(address), address);
    for (const address of ["http://localhost:pw@proxy:1", "localhost.corp:1"])
      assert.ok(!loopback(address), address);
  });

  it("replaces a loopback proxy address with host.docker.internal if the engine runs in a VM", () => {
    const { env, loopback } = proxySettings(
      { http_proxy: "http://a:b@localhost:1" },
      undefined,
      "host.docker.internal",
    );
    assert.deepEqual([env.http_proxy, loopback], ["http://a:b@host.docker.internal:1", false]);
  });

  it("redacts the proxy password in raw, URL-decoded and base64 form", () => {
    const { redact } = proxySettings({
      http_proxy: "http://ann:p%40ss@word@proxy:1",
      https_proxy: "bo:x@proxy:1",
    });
    const header = Buffer.from("ann:p@ss@word").toString("base64");
    assert.equal(
      redact(`http://ann:p%40ss@word@proxy:1 p@ss@word Basic ${header} http://bo:x@proxy:1 x`),
      "http://ann:[secret]@proxy:1 [secret] Basic [secret] http://bo:[secret]@proxy:1 x",
    );
  });

  it("suggests proxy settings only after a failed download", () => {
    const apt = "W: Failed to fetch http://mirror/InRelease  Temporary failure resolving 'mirror'";
    assert.match(proxyRemedy(apt, proxySettings({})) ?? "", /behind a proxy, set http_proxy and https_proxy/);
    assert.match(
      proxyRemedy(apt, proxySettings({ https_proxy: "p:1" })) ?? "",
      /plain HTTP .* set http_proxy/,
    );
    assert.equal(
      proxyRemedy("E: Unable to locate package pyhton", proxySettings({ http_proxy: "p:1" })),
      undefined,
    );
  });
});
