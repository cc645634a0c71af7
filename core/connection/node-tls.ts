import { X509Certificate } from "node:crypto";
import { Agent, type AgentOptions } from "node:https";
import type { NodeTls } from "../model/plan";
import { fileText } from "../engine/container-log";
import type { TlsAgents } from "../engine/http-get";
import { ownServerName } from "../model/own-requests";

/**
 * Prepares connections to a node that speaks only TLS. The node must present exactly the certificate that is in its
 * container. That is stricter than a check of its name, and also works through a tunnel and with the user's own
 * certificates, which cannot know the node's address.
 */
export async function tlsAgents(
  container: string,
  tls: NodeTls,
  engine: string | undefined,
): Promise<TlsAgents> {
  const read = (file: string): Promise<string> => fileText(container, file, engine);
  const chain = await read(tls.certificate);
  const { raw } = new X509Certificate(chain);
  const options: AgentOptions = {
    ca: chain,
    allowPartialTrustChain: true,
    rejectUnauthorized: true,
    servername: ownServerName,
    checkServerIdentity: (_name, shown) =>
      shown.raw.equals(raw) ? undefined : new Error(`its certificate is not the one in ${tls.certificate}`),
    // A resumed session would skip that check.
    maxCachedSessions: 0,
    ...(tls.key === undefined ? {} : { cert: chain, key: await read(tls.key) }),
  };
  const single = new Agent(options);
  // A local recording reports a connection that is older than it, because it cannot tell that one is ours.
  const pooled = engine === undefined ? single : new Agent({ ...options, keepAlive: true, timeout: 5000 });
  return { pooled, single };
}
