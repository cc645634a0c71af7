#!/usr/bin/env python3
"""Test servers for downloads and health checks. Both the test process and Mesos tasks run this file.

    server.py HOST PORT [http|https|ftp]      prints the port once it listens
"""

import base64, bz2, collections, gzip, http.server, io, lzma, socket, socketserver, ssl, subprocess, sys, tarfile
import threading, urllib.parse, warnings, zipfile
from pathlib import Path

SCRIPT = b"#!/bin/sh\necho started\n"


def tar(*entries, format=tarfile.PAX_FORMAT):
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w", format=format) as archive:
        for name, content, fields in entries:
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            for field, value in fields.items():
                setattr(entry, field, value)
            archive.addfile(entry, io.BytesIO(content))
    return data.getvalue()


class Stream(io.BytesIO):
    """Cannot seek, so a zip file that is written to it has each entry's size after the entry."""

    def seek(self, *_):
        raise OSError


def zip_of(*entries, output=io.BytesIO):
    data = output()
    with warnings.catch_warnings(), zipfile.ZipFile(data, "w") as archive:
        warnings.simplefilter("ignore")  # One archive deliberately contains a duplicate name.
        for name, content, mode in entries:
            entry = zipfile.ZipInfo(name, (2001, 6, 15, 12, 0, 0))
            entry.external_attr = mode << 16
            archive.writestr(entry, content)
    return data.getvalue()


def files():
    def holding(name):
        return tar((name, b"inside\n", {}))

    packers = {"tar": bytes, "tgz": gzip.compress, "tar.gz": gzip.compress, "tbz2": bz2.compress}
    packers |= {"tar.bz2": bz2.compress, "txz": lzma.compress, "tar.xz": lzma.compress}
    return {
        **{f"one.{suffix}": pack(holding(f"from-{suffix}")) for suffix, pack in packers.items()},
        "server.py": Path(__file__).read_bytes(),
        "text": b"text\n",
        "empty": b"",
        "script": SCRIPT,
        "bare-script": b'echo "started $1"\n',
        "notes.txt.gz": gzip.compress(b"notes\n"),
        "plain.gz": b"not compressed\n",
        "one.zip": zip_of(("from-zip", b"inside\n", 0o100644)),
        "one.jar": zip_of(("from-jar", b"inside\n", 0o100644)),
        "zip-inside.tar.gz": zip_of(("from-zip", b"inside\n", 0o100644)),
        "links.zip": zip_of(("jre/bin/java", SCRIPT, 0o100755), ("bin/java", b"../jre/bin/java", 0o120777)),
        "modes.zip": zip_of(("private/", b"", 0o40700), ("private/key", b"", 0o100600), ("run", SCRIPT, 0o100755)),
        "twice.zip": zip_of(("file", b"first\n", 0o100644), ("file", b"second\n", 0o100644)),
        "damaged.zip": zip_of(("file", b"content\n", 0o100644)).replace(b"content", b"CONTENT"),
        "half.tar.gz": gzip.compress(tar(("big", bytes(range(256)) * 400, {})))[:300],
        "links.tar": tar(
            ("file", b"inside\n", {}),
            ("soft", b"", {"type": tarfile.SYMTYPE, "linkname": "file"}),
            ("hard", b"", {"type": tarfile.LNKTYPE, "linkname": "file"}),
        ),
        "owned.tar": tar(("file", b"", {"uid": 1234, "gid": 1234, "mode": 0o777})),
        "absolute.tar": holding("/opt-of-task/file"),
        "parent.tar": holding("../file"),
        "accents.tar": holding("café"),
        "accents-gnu.tar": tar(("café", b"inside\n", {}), format=tarfile.GNU_FORMAT),
        "accents.zip": zip_of(("café", b"inside\n", 0o100644)),
        "streamed.zip": zip_of(("file", b"inside\n", 0o100600), output=Stream),
        "below-link.tar": tar(
            ("real", b"", {"type": tarfile.DIRTYPE, "mode": 0o755}),
            ("link", b"", {"type": tarfile.SYMTYPE, "linkname": "real"}),
            ("link/file", b"inside\n", {}),
        ),
        "special.tar": tar(
            ("setuid", b"x", {"mode": 0o4755}),
            ("sticky", b"", {"type": tarfile.DIRTYPE, "mode": 0o1777}),
            ("fifo", b"", {"type": tarfile.FIFOTYPE}),
            ("readonly", b"", {"type": tarfile.DIRTYPE, "mode": 0o555}),
            ("readonly/f", b"x", {"mode": 0o444}),
        ),
    }


class Http(http.server.BaseHTTPRequestHandler):
    """Serves the file NAME at /ROUTE/ARGUMENT/NAME. The route selects how the server responds."""

    files = {}
    downloads = collections.Counter()

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        route, argument, *_ = *url.path[1:].split("/"), ""
        body = self.files.get(url.path.rpartition("/")[2])
        if url.netloc:
            self.answer(200, f"proxied {self.path}\n".encode())
        elif route == "status":
            self.answer(int(argument), b"" if argument == "204" else b"status\n")
        elif route == "redirect":
            self.answer(int(argument), b"", Location="/" + url.path.split("/", 3)[3])
        elif route == "hops":
            self.answer(302, b"", Location=f"/hops/{int(argument) - 1}/text" if argument != "1" else "/text")
        elif route == "loop":
            self.answer(302, b"", Location="/loop")
        elif route in ("cut", "stall"):
            self.answer(200, b"0123456789", length=1000)
            if route == "stall":
                self.rfile.read()
        elif route == "cut-chunks":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n")
        elif route == "not-http":
            self.wfile.write(b"-ERR unknown command\r\n")
        elif route == "trickle":
            self.answer(200, b"", length=100_000)
            while not threading.Event().wait(0.2):
                self.wfile.write(b".")
        elif route == "slow":
            threading.Event().wait(float(argument))
            self.answer(404 if body is None else 200, body or b"")
        elif route == "headers":
            self.answer(200, str(self.headers).encode())
        elif route == "login":
            known = self.headers["Authorization"] == "Basic " + base64.b64encode(b"jane:p@ss").decode()
            self.answer(200 if known else 401, body)
        elif route == "encoded":
            self.answer(200, body, **{"Content-Encoding": "gzip"})
        elif route == "echo":
            self.answer(200, f"{self.path}\n".encode())
        elif route == "count":
            self.downloads[argument] += self.command == "GET"
            self.answer(200, b"%d\n" % self.downloads[argument])
        else:
            self.answer(404 if body is None else 200, body or b"")

    do_HEAD = do_GET

    def answer(self, status, body, length=None, **headers):
        self.send_response(status)
        for name, value in {"Content-Length": length or len(body), **headers}.items():
            self.send_header(name, str(value))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body)

    def log_message(self, *_):
        pass


class Ftp(socketserver.StreamRequestHandler):
    """Implements just enough FTP for a passive download by curl or Python."""

    def handle(self):
        host = self.server.server_address[0]
        with socket.create_server((host, 0)) as data:
            port = data.getsockname()[1]
            replies = {
                "USER": "230 in",
                "PWD": '257 "/"',
                "CWD": "250 ok",
                "TYPE": "200 ok",
                "EPSV": f"229 (|||{port}|)",
                "PASV": f"227 ({host.replace('.', ',')},{port >> 8},{port & 255})",
            }
            self.wfile.write(b"220 ready\r\n")
            for line in self.rfile:
                verb, _, name = line.decode().strip().partition(" ")
                if verb == "RETR":
                    self.wfile.write(b"150 sending\r\n")
                    with data.accept()[0] as connection:
                        connection.sendall(Http.files[name])
                reply = "226 sent" if verb == "RETR" else replies.get(verb, "502 unknown")
                self.wfile.write(f"{reply}\r\n".encode())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 64

    def handle_error(self, request, address):
        if not isinstance(sys.exc_info()[1], OSError):  # Clients are expected to disconnect from endless responses.
            super().handle_error(request, address)


host, port, protocol, *_ = *sys.argv[1:], "http"
Http.files = files()
server = Server((host, int(port)), Ftp if protocol == "ftp" else Http)
if protocol == "https":
    key = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=unknown -keyout key.pem -out cert.pem"
    subprocess.run(["openssl", *key.split()], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("cert.pem", "key.pem")
    server.socket = context.wrap_socket(server.socket, server_side=True)
print(server.server_address[1], flush=True)
server.serve_forever()
