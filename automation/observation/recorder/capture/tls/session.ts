import { ownServerName } from "../../../../../core/model/own-requests";
import type { Reader } from "../tcp";
import {
  headerSize,
  type Negotiated,
  nextSecret,
  type Opener,
  opener13,
  openers12,
  suiteOf,
  type TlsSide,
} from "./ciphers";
import {
  fatalAlert,
  isClientHello,
  isRecord,
  randomOf,
  recordTypes,
  serverHelloIn,
  versions,
} from "./handshake";
import type { KeyRing, Waiter } from "./key-ring";

/** A TLS connection that ended before its first request. Without an alert, the client just closed it. */
export interface FailedHandshake {
  readonly endedBy: "client" | "server";
  readonly alert?: string;
}

/** Receives the decrypted bytes of a connection, or the reason why there are none. */
export interface PlainConnection {
  /** The readers of the client's and the server's bytes. */
  readonly readers: readonly [Reader, Reader];
  /** The end whose secrets are logged. If it is the client, only the server's hello is captured. */
  readonly logged: TlsSide;
  /** The reason that is reported for a connection that is older than the capture and still in use. Without one, it is ignored. */
  readonly whyMissed: string | undefined;
  isIgnored(): boolean;
  onFailedHandshake(failure: FailedHandshake, at: number): void;
  /** @param why completes "a TLS connection cannot be decrypted, because". Undefined if its secret never came. */
  onUnreadable(why: string | undefined): void;
}

/** A whole record, or the end of a side's stream. */
interface Entry {
  readonly side: TlsSide;
  readonly record: Buffer | undefined;
  readonly at: number;
}

/** The secret is logged within the handshake, so little ever waits for it. */
const maxWaitingBytes = 4 * 1024 * 1024;

const labels13 = [
  ["CLIENT_HANDSHAKE_TRAFFIC_SECRET", "CLIENT_TRAFFIC_SECRET_0"],
  ["SERVER_HANDSHAKE_TRAFFIC_SECRET", "SERVER_TRAFFIC_SECRET_0"],
] as const;

const nothing: Buffer = Buffer.alloc(0);

/** Decrypts one captured connection. If it turns out not to use TLS, its bytes pass unchanged. */
export class TlsSession implements Waiter {
  readonly #plain: PlainConnection;
  readonly #keys: KeyRing;
  readonly #fromStart: boolean;
  /** `older` is TLS whose handshake was not captured. `over` is final. */
  #state: "unknown" | "plain" | "tls" | "older" | "over" = "unknown";
  readonly #rest: [Buffer, Buffer] = [nothing, nothing];
  /** In the order of arrival, so that no response passes its request while a secret is awaited. */
  readonly #queue: Entry[] = [];
  #queuedBytes = 0;
  #clientRandom = nothing;
  #agreement: Negotiated | undefined;
  #isTls13 = false;
  readonly #isEncrypted = [false, false];
  #openers: (Opener | undefined)[] = [];
  /** For TLS 1.3, the secrets that each side has used so far. */
  readonly #secrets: readonly [Buffer[], Buffer[]] = [[], []];
  /** When the logging end first sent an encrypted record, by which time it has logged a secret. */
  #due: number | undefined;
  #hasData = false;
  #olderRequests = 0;
  readonly readers: readonly [Reader, Reader];

  /** @param fromStart whether the connection's TCP handshake was captured */
  constructor(plain: PlainConnection, keys: KeyRing, fromStart: boolean) {
    this.#plain = plain;
    this.#keys = keys;
    this.#fromStart = fromStart;
    const reader = (side: TlsSide): Reader => ({
      data: (bytes, at) => this.#data(side, bytes, at),
      lost: () => this.#lost(side),
      end: (at) => this.#end(side, at),
    });
    this.readers = [reader(0), reader(1)];
  }

  resume(): void {
    for (let entry; this.#state === "tls" && (entry = this.#queue[0]) !== undefined;) {
      if (!this.#read(entry)) return;
      this.#queue.shift();
      this.#queuedBytes -= entry.record?.length ?? 0;
    }
  }

  giveUp(time: number): boolean {
    if (this.#state !== "tls") return true;
    const hasRequest = this.#queue.some(({ record }) => record?.[0] === recordTypes.data);
    const isOverdue = hasRequest && this.#due !== undefined && this.#due <= time;
    if (isOverdue) this.#fail(undefined);
    return isOverdue || this.#queue.filter(({ record }) => record === undefined).length === 2;
  }

  #data(side: TlsSide, bytes: Buffer, at: number): void {
    if (this.#state === "unknown") this.#classify(side, bytes);
    if (this.#state === "unknown" || this.#state === "plain") this.#plain.readers[side].data(bytes, at);
    else if (this.#plain.isIgnored()) this.#state = "over";
    else if (this.#state === "tls") this.#split(side, bytes, at);
    // Each of our own connections carries one request, and may have begun just before the capture.
    else if (
      this.#state === "older" &&
      side === 0 &&
      bytes[0] === recordTypes.data &&
      ++this.#olderRequests > 1
    )
      this.#fail(this.#plain.whyMissed);
  }

  #classify(side: TlsSide, bytes: Buffer): void {
    if (side === 0 && (this.#fromStart ? bytes[0] === recordTypes.handshake : isClientHello(bytes)))
      this.#state = "tls";
    else if (this.#fromStart) this.#state = "plain";
    else if (isRecord(bytes)) this.#state = this.#plain.whyMissed === undefined ? "over" : "older";
  }

  #lost(side: TlsSide): void {
    if (side === 1 && this.#plain.logged === 0) return;
    if (this.#state === "unknown" || this.#state === "plain") this.#plain.readers[side].lost();
    else if (this.#state === "tls" && !this.#plain.isIgnored())
      this.#fail("some of its packets were not captured");
  }

  #end(side: TlsSide, at: number): void {
    if (this.#state === "unknown" || this.#state === "plain") this.#plain.readers[side].end(at);
    else if (this.#state === "tls") this.#enqueue({ side, record: undefined, at });
  }

  #split(side: TlsSide, bytes: Buffer, at: number): void {
    let rest = this.#rest[side].length === 0 ? bytes : Buffer.concat([this.#rest[side], bytes]);
    while (this.#state === "tls" && rest.length >= headerSize) {
      if (!isRecord(rest)) this.#fail("it has a damaged record");
      const size = headerSize + rest.readUInt16BE(3);
      if (rest.length < size) break;
      const isSecured = rest[0] === recordTypes.changeCipher || rest[0] === recordTypes.data;
      if (isSecured && side === this.#plain.logged) this.#due ??= at;
      this.#enqueue({ side, record: rest.subarray(0, size), at });
      rest = rest.subarray(size);
    }
    this.#rest[side] = rest;
  }

  #enqueue(entry: Entry): void {
    const { side, record, at } = entry;
    // A refused handshake has no secret, so its alert must not wait behind the client's Finished.
    if (record?.[0] === recordTypes.alert && record.length === headerSize + 2)
      this.#deliver(side, record[0], record.subarray(headerSize), at);
    else if (this.#state === "tls" && (this.#queue.length > 0 || !this.#read(entry))) this.#wait(entry);
  }

  #wait(entry: Entry): void {
    this.#queue.push(entry);
    this.#queuedBytes += entry.record?.length ?? 0;
    if (this.#queuedBytes > maxWaitingBytes) this.#fail(undefined);
  }

  /** Returns false if the entry has to wait for a secret. */
  #read({ side, record, at }: Entry): boolean {
    if (record === undefined) {
      if (!this.#hasData && side === 0) this.#endHandshake(side, undefined, at);
      else this.#plain.readers[side].end(at);
      return true;
    }
    const type = record[0];
    if (!(this.#isTls13 ? type === recordTypes.data : this.#isEncrypted[side] === true)) {
      this.#readClear(side, record);
      return true;
    }
    if (!this.#isTls13 && type === recordTypes.changeCipher) {
      this.#fail("it was renegotiated");
      return true;
    }
    const plain = this.#isTls13 ? this.#open13(side, record) : this.#open12(side, record);
    if (plain === "later") return false;
    if (plain === undefined) this.#fail("its keys do not fit");
    else if (!this.#isTls13) this.#deliver(side, type, plain, at);
    else {
      const end = plain.findLastIndex((byte) => byte !== 0);
      this.#deliver(side, plain[end], plain.subarray(0, end), at);
    }
    return true;
  }

  #readClear(side: TlsSide, record: Buffer): void {
    if (record[0] === recordTypes.changeCipher) this.#isEncrypted[side] = true;
    else if (record[0] === recordTypes.data) this.#fail("its handshake was not captured");
    else if (side === 1 && this.#agreement === undefined) this.#agree(record);
    else if (side === 0 && this.#clientRandom === nothing) {
      this.#clientRandom = randomOf(record);
      if (record.includes(ownServerName)) this.#state = "over";
    }
  }

  #agree(record: Buffer): void {
    const hello = serverHelloIn(record);
    if (hello === undefined) return;
    const { version, random: serverRandom, encryptsThenMacs } = hello;
    const suite = suiteOf(hello.suite);
    this.#isTls13 = version === versions.tls13;
    if (version < versions.tls12) this.#fail("its protocol is older than TLS 1.2");
    else if (suite === undefined)
      this.#fail(`we do not know its cipher suite 0x${hello.suite.toString(16).padStart(4, "0")}`);
    else this.#agreement = { suite, clientRandom: this.#clientRandom, serverRandom, encryptsThenMacs };
  }

  #open12(side: TlsSide, record: Buffer): Buffer | "later" | undefined {
    if (this.#openers.length === 0 && this.#agreement !== undefined) {
      const secret = this.#secret("CLIENT_RANDOM");
      if (secret === undefined) return "later";
      this.#openers = [...openers12(this.#agreement, secret)];
    }
    return this.#openers[side]?.(record);
  }

  /** A side moves on to its next secret after Finished and after each KeyUpdate, which shows as a record that fails. */
  #open13(side: TlsSide, record: Buffer): Buffer | "later" | undefined {
    const plain = this.#openers[side]?.(record);
    if (plain !== undefined || this.#agreement === undefined) return plain;
    const { suite } = this.#agreement;
    const used = this.#secrets[side];
    const label = labels13[side][used.length];
    const secret = label === undefined ? nextSecret(suite, used.pop() ?? nothing) : this.#secret(label);
    if (secret === undefined) return "later";
    used.push(secret);
    this.#openers[side] = opener13(suite, secret);
    return this.#openers[side](record);
  }

  #secret(label: string): Buffer | undefined {
    return this.#keys.secret(label, this.#clientRandom.toString("hex"), this);
  }

  #deliver(side: TlsSide, type: number | undefined, content: Buffer, at: number): void {
    if (type === recordTypes.data && content.length > 0) {
      this.#hasData = true;
      this.#plain.readers[side].data(content, at);
    }
    const alert = type === recordTypes.alert && !this.#hasData ? fatalAlert(content) : undefined;
    if (alert !== undefined) this.#endHandshake(side, alert, at);
  }

  #endHandshake(side: TlsSide, alert: string | undefined, at: number): void {
    this.#state = "over";
    const endedBy = side === 0 ? "client" : "server";
    this.#plain.onFailedHandshake({ endedBy, ...(alert === undefined ? {} : { alert }) }, at);
  }

  #fail(why: string | undefined): void {
    if (this.#state !== "over") this.#plain.onUnreadable(why);
    this.#state = "over";
    this.#queue.length = 0;
  }
}
