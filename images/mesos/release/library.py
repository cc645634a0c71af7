#!/usr/bin/env python3
"""Installs the Mesos library of one release into this container, which is then committed as an image.

The library is in the Python package "mesos.scheduler", and pip downloads it. The first line of standard
input is JSON that names the package and pip's index, so no login ends up in an image or on a command
line. Progress goes to standard error, whose last line gives the reason for a failure. On success, this
prints "ready" on standard output and keeps running until standard input closes.
"""

import base64
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

PROGRAMS = Path("/opt/mesos-matrix")
RELEASE = Path("/usr/lib/mesos/original")
PROGRESS_SECONDS = 3
"""Seconds between progress reports."""


def report(line: str) -> None:
    print(line, file=sys.stderr, flush=True)


def megabytes_in(work: Path) -> int:
    """Returns how much pip has downloaded, or 0 if pip removed a folder during the count."""
    try:
        return sum(file.stat().st_size for file in work.rglob("*.tar.gz")) // 1_000_000
    except FileNotFoundError:
        return 0


def fetch(work: Path, version: str, sha256: str, settings: dict[str, str]) -> Path:
    """Returns the library that pip unpacked. pip verifies the checksum before it unpacks."""
    requirements = work / "wanted"
    requirements.write_text(f"mesos.scheduler==={version}.linux-x86_64 --hash=sha256:{sha256}\n")
    # The package is not a source distribution, so pip fails after unpacking it. The unpacked files are all
    # we need.
    arguments = ["download", "--no-deps", "--no-clean", "--no-cache-dir", "--no-binary=:all:", "--require-hashes",
                 "--disable-pip-version-check", f"--dest={work}/none", f"--requirement={requirements}"]
    environment = {"PATH": os.environ["PATH"], "HOME": str(work), "TMPDIR": str(work), **settings}
    log = work / "log"
    with log.open("wb") as output:
        pip = subprocess.Popen([sys.executable, f"{PROGRAMS}/pip/pip", *arguments], stdout=output, stderr=output,
                               env=environment)
        last_report, reported_size = time.monotonic(), 0
        while pip.poll() is None:
            time.sleep(0.05)
            if time.monotonic() - last_report > PROGRESS_SECONDS:
                last_report = time.monotonic()
                size = megabytes_in(work)
                if size > reported_size:
                    report(f"{size} MB")
                reported_size = size
    found = next(work.rglob("_scheduler.so"), None)
    pip_output = log.read_text(errors="replace").strip()
    # On a full disk, pip leaves a truncated file.
    if found is None or "No space left on device" in pip_output:
        report(pip_output)
        sys.exit(3)
    return found


def main() -> None:
    request = json.loads(sys.stdin.readline())
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        for file in request["files"]:
            (work / file["name"]).write_bytes(base64.b64decode(file["base64"]))
        settings = {name: value.replace("{files}", folder) for name, value in request["settings"].items()}
        library = fetch(work, request["version"], request["sha256"], settings)
        # Strip the debug symbols: they make up a third of the library, which is sent to hosts over ssh.
        subprocess.run([f"{PROGRAMS}/strip", "--strip-unneeded", library], check=True)
        RELEASE.mkdir()
        shutil.move(library, RELEASE / "libmesos.so")
        (RELEASE / "VERSION").write_text(f"{request['version']}\n")
    print("ready", flush=True)
    sys.stdin.read()


main()
