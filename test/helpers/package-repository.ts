import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createReadStream, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import * as path from "node:path";
import { promisify } from "node:util";
import { findVersion } from "../../core/mesos/versions";
import { docker } from "../../core/engine/docker";
import { Scratch } from "./harness";

const run = promisify(execFile);
const day = 86_400;

/** A package to publish, and the key that signs it. */
interface Published {
  /** The path of a package file built by `clusterdPackage`. */
  readonly deb: string;
  /** The Clusterd version of the package. */
  readonly release: string;
  /** The architecture that the package declares, such as `amd64`. */
  readonly processor: string;
  readonly signedBy: string;
}

/**
 * A signed Debian repository that is served on loopback and has the same layout as Clusterd's. This class
 * also manages the signing keys.
 */
export class PackageRepository implements AsyncDisposable {
  readonly #folder = new Scratch();
  readonly #home = this.#folder.at("gnupg");
  readonly #server: Server;

  private constructor() {
    mkdirSync(this.#home, { mode: 0o700 });
    this.#server = createServer(({ url = "" }, answer) => {
      const file = this.#folder.at("served", path.normalize(url));
      if (!existsSync(file)) return void answer.writeHead(404).end();
      createReadStream(file).pipe(answer);
    });
  }

  static async start(): Promise<PackageRepository> {
    const repository = new PackageRepository();
    await once(repository.#server.listen(0, "127.0.0.1"), "listening");
    return repository;
  }

  /** The repository's URL, without a trailing slash. */
  get address(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Creates a signing key and serves it as `/NAME.asc`. @param expired whether the key has already expired */
  async key(name: string, { expired = false } = {}): Promise<void> {
    await this.#gpg(
      expired,
      "--quick-generate-key",
      name,
      "ed25519",
      "sign",
      `seconds=${expired ? day : 30 * day}`,
    );
    const { stdout } = await this.#gpg(expired, "--armor", "--export", name);
    this.#serve(`${name}.asc`, stdout);
  }

  /** Returns the public key in the form that a user would download. */
  keyText(name: string): string {
    return readFileSync(this.#folder.at("served", `${name}.asc`), "utf8");
  }

  /** Publishes one package in the repository, and returns the apt source from which it can be installed. */
  async publish(suite: string, { deb, release, processor, signedBy }: Published): Promise<string> {
    const version = `${release}.debian12`;
    const pool = `pool/main/a/aventer-mesos/aventer-mesos_${version}_${processor}.deb`;
    const at = (name: string): string => `Ubuntu/${suite}/${name}`;
    const content = readFileSync(deb);
    this.#serve(at(pool), content);
    const list = [
      ...["Package: aventer-mesos", `Version: ${version}`, `Architecture: ${processor}`, "Maintainer: test"],
      ...["Depends: python3", `Filename: ${pool}`, `Size: ${content.length}`, `SHA256: ${sha256(content)}`],
      ...["Description: Clusterd", "", ""],
    ].join("\n");
    const listed = `main/binary-${processor}/Packages`;
    this.#serve(at(`dists/${suite}/${listed}`), list);
    const about = [
      ...[`Suite: ${suite}`, `Codename: ${suite}`, `Architectures: ${processor}`, "Components: main"],
      ...[`Date: ${new Date(Date.now() - 60_000).toUTCString()}`, "SHA256:"],
      ...[` ${sha256(list)} ${list.length} ${listed}`, ""],
    ].join("\n");
    const file = this.#serve(at(`dists/${suite}/Release`), about);
    const expired = signedBy.includes("expired");
    await this.#gpg(
      expired,
      "--local-user",
      signedBy,
      "--output",
      path.join(file, "../InRelease"),
      "--clearsign",
      file,
    );
    return `${this.address}/Ubuntu/${suite} ${suite} main`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    await run("gpgconf", ["--homedir", this.#home, "--kill", "gpg-agent"]).catch(() => undefined);
    this.#folder[Symbol.dispose]();
  }

  /** @param backdated whether to run gpg with its clock set to 2020 */
  #gpg(backdated: boolean, ...args: readonly string[]): Promise<{ stdout: string }> {
    const clock = backdated ? ["--faked-system-time", "20200101T000000!"] : [];
    const quiet = ["--batch", "--yes", "--quiet", "--pinentry-mode", "loopback", "--passphrase", ""];
    return run("gpg", ["--homedir", this.#home, ...quiet, ...clock, ...args]);
  }

  #serve(name: string, content: string | Buffer): string {
    return this.#folder.file(path.join("served", name), content);
  }
}

/**
 * Builds a fake Clusterd package by repackaging the real Mesos 1.11.0 from `image: apache`. Its libmesos
 * reports the commit of the given Clusterd release, because the readiness check would otherwise reject it. A release that
 * the table lacks gets an invented commit.
 */
export async function clusterdPackage(image: string, release: string, folder: string): Promise<string> {
  const root = path.join(folder, "root");
  for (const name of ["DEBIAN", "usr/bin", "usr/lib", "usr/libexec", "usr/share"])
    mkdirSync(path.join(root, name), { recursive: true });
  const container = (await docker(["create", image])).trim();
  try {
    for (const name of ["lib/mesos", "libexec/mesos", "share/mesos"])
      await docker(["cp", `${container}:/usr/${name}`, path.join(root, "usr", name)], { timeout: 120 });
    for (const name of ["mesos-master", "mesos-agent"])
      await docker(["cp", `${container}:/usr/sbin/${name}`, path.join(root, "usr/bin", name)]);
  } finally {
    await docker(["rm", container]);
  }
  const library = path.join(root, "usr/lib/mesos/libmesos.so");
  const content = readFileSync(library);
  const [from = "", to = ""] = ["1.11.0", release].map((tag) => findVersion(tag)?.commit ?? "f".repeat(40));
  for (let at = content.indexOf(from); at >= 0; at = content.indexOf(from, at)) content.write(to, at);
  writeFileSync(library, content);
  const about = [
    ...["Package: aventer-mesos", `Version: ${release}.debian12`, "Architecture: amd64", "Maintainer: test"],
    ...["Depends: python3", "Description: Clusterd", ""],
  ];
  writeFileSync(path.join(root, "DEBIAN/control"), about.join("\n"));
  // Make the files world-readable, because dpkg-deb rejects the permissions that a strict umask produces.
  await run("chmod", ["-R", "a+rX", root]);
  const deb = path.join(folder, "clusterd.deb");
  await run("dpkg-deb", ["--root-owner-group", "-Znone", "--build", root, deb]);
  rmSync(root, { recursive: true });
  return deb;
}

function sha256(content: string | Buffer): string {
  return createHash("sha256").update(content).digest("hex");
}
