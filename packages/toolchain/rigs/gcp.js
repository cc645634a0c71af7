// @ts-check
// Downloads and caches everything that `npm run test:soak gcp` and `npm run test:soak gcp-boot` need, because they run offline.
"use strict";
const crypto = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");
const { cacheDir, root } = require("../../../core/launch/layout");
const { Precondition } = require("../../../core/launch/precondition");
const { run } = require("../../../core/launch/run");
const { installFromConda } = require("../set-up/conda");
const debian = require("../set-up/debian");
const { buildGoBinary, goBinaryPath } = require("../pulumi-builds/go-build");
const { aptIn, cloudSources, inLayer, installInto, labBase, requireRoot } = require("./lab-base");
const { makePython, pythonPath, pythonPresent } = require("../set-up/python");

const providers = ["terraform-provider-google=7.33.0", "terraform-provider-tls=4.3.0"];
/**
 * Packages that our host scripts need. Google's Debian image includes them, but the emulated test hosts do
 * not.
 */
const imagePackages = ["curl", "sudo"];
const bootPackages = [
  "systemd-sysv",
  "udev",
  "dbus",
  "linux-image-cloud-amd64",
  "grub2-common",
  "grub-pc-bin",
];
const requirements = path.join(root, "test/soak/gcp/requirements.txt");

/** @type {import("../pulumi-builds/go-build").GoBinary} */
const bridge = {
  name: "bridge",
  module: path.join(root, "test/soak/gcp/bridge"),
  package: ".",
  flags: ["-ldflags", "-s -w"],
  slim: path.join(root, "test/soak/gcp/bridge/slim"),
};

/** @param {string} name @param {unknown} recipe */
function cached(name, recipe) {
  const hash = crypto.createHash("sha256").update(JSON.stringify(recipe)).digest("hex");
  return path.join(cacheDir, "gcp", `${name}-${hash.slice(0, 12)}`);
}

/** Returns the cache paths of everything that the Google Cloud tests need. The paths may not exist yet. */
function gcpRig() {
  const image = cached("image", [labBase.system, cloudSources, imagePackages]);
  return {
    bridge: goBinaryPath(bridge),
    providers: cached("providers", providers),
    /** A Python environment with Google's API client, which contains the API discovery documents. */
    python: pythonPath("google-api", requirements),
    /** A file system layer that adds the packages of Google's Debian image to an emulated test host. */
    image,
    /** A file system layer on top of `image` that makes it bootable. */
    boot: cached("boot", [image, bootPackages]),
  };
}

function gcpProviderPresent() {
  const rig = gcpRig();
  return fs.existsSync(rig.bridge) && fs.existsSync(rig.providers) && pythonPresent(rig.python);
}

/** @param {(line: string) => void} onProgress */
async function provideGcpProvider(onProgress) {
  const rig = gcpRig();
  if (!fs.existsSync(rig.providers)) {
    onProgress(providers.join(", "));
    await cache(rig.providers, (draft) => installFromConda(draft, providers, "Google's provider"));
  }
  onProgress("Google's discovery documents");
  await makePython(rig.python, requirements, "the local Google API");
  await requireProgram(["go", "version"], "Pulumi's bridge is built with it", ["https://go.dev/dl/"]);
  onProgress("Pulumi's bridge for them, a few minutes the first time");
  await buildGoBinary(bridge);
}

const gcpImagePresent = () => fs.existsSync(gcpRig().image);

/**
 * Builds the layer that imitates Google's Debian image. It includes apt's package lists and the downloaded
 * Docker packages, so that the startup script can install Docker offline.
 */
async function provideGcpImage() {
  requireRoot();
  await cache(gcpRig().image, (draft) =>
    inLayer(draft, labBase.system, async (system) => {
      fs.writeFileSync(path.join(system, "etc/apt/sources.list"), cloudSources);
      await installInto(system, imagePackages);
      await aptIn(system, [
        ["install", "-y", "-qq", "--no-install-recommends", "--download-only", "docker.io"],
      ]);
    }),
  );
}

const qemu = ["qemu-system-x86_64", "--version"];

const gcpBootPresent = async () => fs.existsSync(gcpRig().boot) && (await run(qemu)).code === 0;

async function provideGcpBoot() {
  requireRoot();
  if ((await run(qemu)).code !== 0) await debian.install(["qemu-system-x86"], "QEMU is not installed");
  const { boot, image } = gcpRig();
  if (fs.existsSync(boot)) return;
  await cache(boot, (draft) =>
    inLayer(draft, `${image}:${labBase.system}`, (system) =>
      aptIn(system, [
        ["update", "-qq"],
        [
          "install",
          "-y",
          "-qq",
          "--no-install-recommends",
          "-o",
          "Dpkg::Options::=--force-unsafe-io",
          ...bootPackages,
        ],
        ["install", "-y", "-qq", "--no-install-recommends", "--download-only", "docker.io"],
      ]),
    ),
  );
}

/** @param {string[]} argv @param {string} why @param {string[]} remedy */
async function requireProgram(argv, why, remedy) {
  if ((await run(argv)).code === 0) return;
  throw new Precondition(
    `${argv[0]} is not installed, and ${why}`,
    remedy.map((link) => `${link}   # install it, then run this again`),
  );
}

/**
 * Creates a cache folder atomically: `fill` writes to a temporary folder, which is then renamed to `folder`.
 * @param {string} folder
 * @param {(draft: string) => Promise<unknown>} fill
 */
async function cache(folder, fill) {
  fs.mkdirSync(path.dirname(folder), { recursive: true });
  const draft = `${folder}.${process.pid}`;
  try {
    await fill(draft);
    fs.renameSync(draft, folder);
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
}

module.exports = {
  gcpRig,
  gcpProviderPresent,
  provideGcpProvider,
  gcpImagePresent,
  provideGcpImage,
  gcpBootPresent,
  provideGcpBoot,
};
