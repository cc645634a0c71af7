import { createPrivateKey } from "node:crypto";
import { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { connect, createServer, type SecureVersion, type TLSSocket } from "node:tls";
import { fileText } from "../../../core/engine/container-log";
import { requiresClientCertificates, sslSetting } from "../../../core/mesos/flags/ssl";
import { ownServerName } from "../../../core/model/own-requests";
import type { ContainerPlan } from "../../../core/model/plan";
import { isClientHello } from "../../observation/recorder/capture/tls/handshake";
import type { SocketEvents, Sockets } from "./wire";

/** A master's TLS settings, with the contents of its files. */
export interface TlsIdentity {
  readonly key: string;
  readonly cert: string;
  readonly ciphers: string | undefined;
  /** Set if the master accepts only clients with a certificate from this CA. */
  readonly ca: string | undefined;
}

export async function readTlsIdentity({ name, env }: ContainerPlan): Promise<TlsIdentity> {
  const read = (setting: string): Promise<string> => fileText(name, sslSetting(env, setting) ?? "");
  const asksClients = requiresClientCertificates(env) && sslSetting(env, "CA_FILE") !== undefined;
  const [key, cert, ca] = await Promise.all([
    read("KEY_FILE"),
    read("CERT_FILE"),
    asksClients ? read("CA_FILE") : undefined,
  ]);
  return { key, cert, ca, ciphers: sslSetting(env, "CIPHERS") };
}

interface Link {
  readonly address: string;
  readonly isOutgoing: boolean;
  /** The encrypted streams of its two sockets. `plain` is a connection that passes as it is. */
  streams: readonly [Duplex, Duplex] | "plain" | undefined;
}

/**
 * Ends TLS on both sides of a gate, so that the gate sees plain bytes. Each client gets the certificate of the server
 * that it called, which works because the test, the user's containers and the nodes share one key.
 */
export class TlsSockets implements Sockets, SocketEvents {
  readonly #wire: Sockets;
  readonly #identity: TlsIdentity;
  readonly #logKey: (line: Buffer) => void;
  /** By the number of the client's socket. */
  readonly #links = new Map<number, Link>();
  readonly #secure = new Map<number, TLSSocket>();
  readonly #writes = new Set<Promise<void>>();
  /** Must be set before a client connects. */
  events: SocketEvents | undefined;

  /** @param logKey receives the secrets of the frameworks' sides, for the recorder */
  constructor(wire: Sockets, identity: TlsIdentity, logKey: (line: Buffer) => void) {
    this.#wire = wire;
    this.#identity = identity;
    this.#logKey = logKey;
  }

  opened(client: number, address: string, isOutgoing: boolean): void {
    this.#links.set(client, { address, isOutgoing, streams: undefined });
  }

  received(socket: number, bytes: Buffer): void {
    // Our own queries are never held, and a scheduler's timeouts run while a drill makes them. So they pass unread.
    const isHandshake = socket % 2 === 0 && isClientHello(bytes) && !bytes.includes(ownServerName);
    const streams = this.#streamsOf(socket, isHandshake);
    if (streams === "plain") this.events?.received(socket, bytes);
    else streams?.[socket % 2]?.push(bytes);
  }

  ended(socket: number): void {
    const streams = this.#streamsOf(socket, false);
    if (streams === "plain") this.events?.ended(socket);
    else streams?.[socket % 2]?.push(null);
  }

  write(socket: number, bytes: Buffer): void {
    if (this.#links.get(socket & ~1)?.streams === "plain") this.#wire.write(socket, bytes);
    const secure = this.#secure.get(socket);
    if (secure?.writable !== true) return;
    const written = new Promise<void>((resolve) => secure.write(bytes, () => resolve()));
    this.#writes.add(written);
    void written.then(() => this.#writes.delete(written));
  }

  end(socket: number): void {
    if (this.#links.get(socket & ~1)?.streams === "plain") this.#wire.end(socket);
    else this.#secure.get(socket)?.end();
  }

  reset(client: number): void {
    this.#wire.reset(client);
    this.#links.delete(client);
    for (const socket of [client, client + 1]) this.#secure.get(socket)?.destroy();
  }

  async catchUp(): Promise<void> {
    await Promise.all(this.#writes);
    await this.#wire.catchUp();
    await nextTurn();
  }

  leave(): void {
    this.#wire.leave();
  }

  /** The first thing that happens on a connection decides whether it has TLS. */
  #streamsOf(socket: number, isHandshake: boolean): Link["streams"] {
    const client = socket & ~1;
    const link = this.#links.get(client);
    if (link === undefined || link.streams !== undefined) return link?.streams;
    if (isHandshake) return (link.streams = this.#handshake(client, link));
    this.events?.opened(client, link.address, link.isOutgoing);
    return (link.streams = "plain");
  }

  /** The server's side comes first, so a client waits or fails just as it would without the gate. */
  #handshake(client: number, { address, isOutgoing }: Link): [Duplex, Duplex] {
    const { key, cert, ca, ciphers } = this.#identity;
    const streams: [Duplex, Duplex] = [this.#stream(client), this.#stream(client + 1)];
    let isOpen = false;
    const fail = (): void => {
      if (!isOpen) for (const stream of streams) stream.destroy();
    };
    // The client verifies the server's certificate itself, when we pass it on.
    const toServer = connect({ socket: streams[1], key, cert, rejectUnauthorized: false });
    toServer.allowHalfOpen = true;
    toServer.on("error", fail).on("close", fail);
    if (isOutgoing) toServer.on("keylog", this.#logKey);
    toServer.once("secureConnect", () => {
      const shown = toServer.getPeerX509Certificate();
      const isOurs = shown === undefined || cert.includes(shown.toString().trim());
      const server = createServer({
        key,
        cert: !isOurs && shown.checkPrivateKey(createPrivateKey(key)) ? shown.toString() : cert,
        maxVersion: toServer.getProtocol() as SecureVersion,
        allowHalfOpen: true,
        ...(isOutgoing ? {} : { ciphers, ca, requestCert: ca !== undefined }),
      });
      if (!isOutgoing) server.on("keylog", this.#logKey);
      server.on("tlsClientError", fail).on("secureConnection", (toClient) => {
        isOpen = true;
        this.events?.opened(client, address, isOutgoing);
        this.#follow(client, toClient);
        this.#follow(client + 1, toServer);
      });
      streams[0].on("close", fail);
      server.emit("connection", streams[0]);
    });
    return streams;
  }

  #stream(socket: number): Duplex {
    const stream = new Duplex({
      read: () => undefined,
      write: (bytes: Buffer, _encoding, done) => {
        this.#wire.write(socket, bytes);
        done();
      },
    });
    const end = (): void => this.#wire.end(socket);
    return stream.on("finish", end).on("close", end).on("error", end);
  }

  #follow(number: number, socket: TLSSocket): void {
    let hasEnded = false;
    const end = (): void => {
      if (!hasEnded) this.events?.ended(number);
      hasEnded = true;
    };
    socket.allowHalfOpen = true;
    this.#secure.set(number, socket);
    socket.on("data", (bytes: Buffer) => this.events?.received(number, bytes));
    socket.on("end", end).on("error", end);
    socket.on("close", () => {
      end();
      this.#secure.delete(number);
      if (!this.#secure.has(number ^ 1)) this.#links.delete(number & ~1);
    });
  }
}
