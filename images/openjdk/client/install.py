"""Installs conda-forge's OpenJDK, with the libraries that it needs, into /opt/openjdk.

request.json names the version, the platform and the channel, and has the variables for pip and the proxy.
"""

import asyncio
import json
import os
import subprocess
import sys
from pathlib import Path

# The oldest C library for which conda-forge builds. The result then also runs in the images of old Mesos releases.
GLIBC = "2.17"


async def install(version: int, platform: str, channel: str) -> None:
    import rattler

    build = rattler.BuildString("0")
    glibc = rattler.GenericVirtualPackage(rattler.PackageName("__glibc"), rattler.Version(GLIBC), build)
    unix = rattler.GenericVirtualPackage(rattler.PackageName("__unix"), rattler.Version("0"), build)
    client = rattler.Client.default_client()
    records = await rattler.solve(
        [channel],
        # The start scripts of Spark and Flink call ps.
        [f"openjdk {version}.*", "procps-ng"],
        gateway=rattler.Gateway(client=client),
        platforms=[platform, "noarch"],
        virtual_packages=[glibc, unix],
    )
    megabytes = sum(record.size or 0 for record in records) // 1_000_000
    print(f"--- downloading {megabytes} MB from conda-forge", flush=True)
    await rattler.install(
        records, "/opt/openjdk", platform=rattler.Subdir(platform), client=client, show_progress=False
    )


def main() -> None:
    request = json.loads(Path("request.json").read_text())
    os.environ.update({name: value.replace("{files}", os.getcwd()) for name, value in request["env"].items()})
    pip = [sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--no-compile", "--require-hashes"]
    pip += ["--disable-pip-version-check", "--root-user-action=ignore"]
    if subprocess.run([*pip, "--target=modules", "--requirement=requirements.txt"]).returncode != 0:
        sys.exit("pip failed")
    sys.path.insert(0, "modules")
    status = 0
    try:
        asyncio.run(install(request["version"], request["platform"], request["channel"]))
    except Exception as error:
        print(f"conda-forge: {error}", file=sys.stderr, flush=True)
        status = 1
    # A thread of rattler may still call into Python, which aborts the process if the interpreter is shutting down.
    os._exit(status)


main()
