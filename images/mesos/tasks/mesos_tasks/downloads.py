"""Downloads a URI to a file, using the same tool as Mesos for each scheme: cp, curl or the Hadoop client."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

from .releases import Release

# The response code that indicates a successful transfer, for each scheme.
SUCCESS = {"http": "200", "https": "200", "ftp": "226", "ftps": "226"}


class FetchError(Exception):
    """Raised when a file cannot be fetched."""


def download(
    uri: str, target: Path, frameworks_home: str | None, stall_seconds: float | None, release: Release
) -> None:
    """Downloads `uri` to `target`. Raises FetchError, OSError or CalledProcessError on failure."""
    scheme, has_scheme, rest = uri.partition("://")
    if not has_scheme:
        if not uri.startswith("/") and not frameworks_home:
            raise FetchError("a relative path needs the agent's --frameworks_home")
        copy(Path(frameworks_home or "/") / uri, target)
    elif scheme == "file":
        # Use the path as is, because Mesos does not decode escapes such as %20.
        path = Path(rest.removeprefix("localhost"))
        if not path.is_absolute():
            raise FetchError("a file URI needs an absolute path")
        copy(path, target)
    elif scheme in SUCCESS:
        _curl(uri, target, SUCCESS[scheme], stall_seconds)
    else:
        _hadoop(uri, target, release)


def copy(source: Path, target: Path) -> None:
    subprocess.run(["cp", "--no-target-directory", source, target], check=True)


def _curl(url: str, target: Path, success: str, stall_seconds: float | None) -> None:
    # Make curl behave like libcurl in Mesos: no .curlrc, no brace expansion and no User-Agent.
    command = ["curl", "--disable", "--globoff", "--user-agent", "", "--location", "--silent", "--show-error"]
    # Unlike the curl command, the libcurl of Mesos' time follows any number of redirects.
    command += ["--max-redirs", "-1", "--write-out", "%{stderr}%{response_code}", "--config", "-"]
    if stall_seconds is not None:
        command += ["--speed-limit", "1", "--speed-time", str(int(stall_seconds))]
    # Keep the URL off the command line, because it may contain a password.
    config = f"url = {json.dumps(url, ensure_ascii=False)}\n"
    # As in Mesos, do not truncate the file if an earlier URI was saved under the same name.
    with os.fdopen(os.open(target, os.O_CREAT | os.O_WRONLY, 0o644), "wb") as file:
        curl = subprocess.run(command, input=os.fsencode(config), stdout=file, stderr=subprocess.PIPE, check=False)
    error_message, _, code = curl.stderr.decode(errors="replace").rpartition("\n")
    if curl.returncode != 0:
        raise FetchError(f"Error downloading resource: {error_message or f'curl exited with status {curl.returncode}'}")
    if code != success:
        protocol = "FTP" if url.startswith("ftp") else "HTTP"
        raise FetchError(f"Error downloading resource, received {protocol} return code {code}")


def _hadoop(uri: str, target: Path, release: Release) -> None:
    home = os.environ.get("HADOOP_HOME")
    client = f"{home}/bin/hadoop" if home else "hadoop"
    try:
        subprocess.run([client, "fs", "-copyToLocal", uri, target], check=True)
    except FileNotFoundError as error:
        cause = "Hadoop client is not available" if release.has("hadoop_message") else f"Failed to execute '{client}'"
        raise FetchError(f"Failed to create HDFS client: {cause}") from error
