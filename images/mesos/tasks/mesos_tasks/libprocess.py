"""The port that every executor of Mesos listens on, because it is built on libprocess.

The agent copies a command task's variables into its executor's environment. A task that sets LIBPROCESS_PORT for its
own use therefore loses that port to its executor. Source: 3rdparty/libprocess/src/process.cpp in Apache Mesos.
"""

from __future__ import annotations

import socket
import sys
import threading
from collections.abc import Callable, Mapping
from http.server import BaseHTTPRequestHandler
from ipaddress import IPv4Address, IPv6Address, ip_address
from socketserver import ThreadingTCPServer
from typing import Any

from .settings import abort
from .tls import server_context

# A function that receives a message's sender, name and body. It is called on a background thread.
Receiver = Callable[[str, str, bytes], None]


def listen(environment: Mapping[str, str], receive: Receiver) -> tuple[str, int]:
    """Starts listening, and returns the address to advertise. Ends the program if the settings are unusable."""
    ip, port = environment.get("LIBPROCESS_IP", "0.0.0.0"), environment.get("LIBPROCESS_PORT", "0")
    _check_settings(environment)
    context = server_context()

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            self.send_error(404)

        def do_POST(self) -> None:
            receive(self.headers.get("Libprocess-From", ""), self.path.rpartition("/")[2], self._body())
            # Send no response, because the agent does not expect one.

        def _body(self) -> bytes:
            if self.headers.get("Transfer-Encoding") != "chunked":
                return self.rfile.read(int(self.headers.get("Content-Length", 0)))
            body = b""
            while size := int(self.rfile.readline(), 16):
                body += self.rfile.read(size)
                self.rfile.readline()
            self.rfile.readline()
            return body

        def log_message(self, *_: object) -> None:
            pass

    # Avoid HTTPServer, because its reverse DNS lookup takes seconds if no name server responds.
    class Server(ThreadingTCPServer):
        allow_reuse_address = True
        daemon_threads = True

        def finish_request(self, request: Any, client_address: Any) -> None:
            # This runs on the connection's own thread, so a slow handshake delays no other connection.
            with context.wrap_socket(request, server_side=True) if context else request as connection:
                super().finish_request(connection, client_address)

    try:
        server = Server((ip, int(port)), Handler)
    except OSError as error:
        abort(f"Failed to bind on {ip}:{port}: {error.strerror}")
    threading.Thread(target=server.serve_forever, args=(None,), daemon=True).start()
    return (
        _reachable(environment.get("LIBPROCESS_ADVERTISE_IP", ip)),
        int(environment.get("LIBPROCESS_ADVERTISE_PORT", server.server_address[1])),
    )


def _reachable(ip: str) -> str:
    """Replaces the wildcard address with the address of this host's name."""
    if ip != "0.0.0.0":
        return ip
    try:
        return socket.gethostbyname(socket.gethostname())
    except OSError as error:
        sys.exit(f"Failed to obtain the IP address for '{socket.gethostname()}': {error}")


def _check_settings(environment: Mapping[str, str]) -> None:
    parsers: dict[str, Callable[[str], object]] = {
        "LIBPROCESS_IP": IPv4Address,
        "LIBPROCESS_IP6": IPv6Address,
        "LIBPROCESS_ADVERTISE_IP": ip_address,
        "LIBPROCESS_PORT": lambda value: _check_port(value, lowest=0),
        "LIBPROCESS_ADVERTISE_PORT": lambda value: _check_port(value, lowest=1),
    }
    for name in parsers.keys() & environment.keys():
        try:
            parsers[name](environment[name])
        except ValueError as error:
            sys.exit(f"{name} is invalid: {error}")


def _check_port(value: str, lowest: int) -> None:
    if not (value.isdecimal() and lowest <= int(value) <= 65535):
        raise ValueError(f"{value!r} is not a port from {lowest} to 65535")
