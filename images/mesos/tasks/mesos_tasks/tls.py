"""TLS between an executor and its agent, which the LIBPROCESS_SSL_* variables set up. Source: docs/ssl.md in Mesos.

As in Mesos, an executor gets these variables only from its task or from --executor_environment_variables.
"""

from __future__ import annotations

import os
import ssl
import sys
from functools import cache


@cache
def client_context() -> ssl.SSLContext | None:
    """Returns the settings for connecting to the agent, or None without TLS."""
    if not _is_on("ENABLED"):
        return None
    verifies = _is_on("VERIFY_CERT", "VERIFY_SERVER_CERT", "REQUIRE_CERT", "REQUIRE_CLIENT_CERT")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = verifies and _is_on("VERIFY_IPADD")
    return _configured(context, verifies)


def server_context() -> ssl.SSLContext | None:
    """Returns the settings for accepting the agent's connections, or None without TLS."""
    if not _is_on("ENABLED"):
        return None
    return _configured(ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), _is_on("REQUIRE_CERT", "REQUIRE_CLIENT_CERT"))


def _configured(context: ssl.SSLContext, verifies: bool) -> ssl.SSLContext:
    """Ends the program if a file is unusable, as libprocess does."""
    context.verify_mode = ssl.CERT_REQUIRED if verifies else ssl.CERT_NONE
    # libprocess leaves TLS 1.3 off by default, and its default ciphers are not among Python's.
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    certificate, key = _setting("CERT_FILE"), _setting("KEY_FILE")
    if certificate is None or key is None:
        sys.exit("SSL requires a key and a certificate: set LIBPROCESS_SSL_KEY_FILE and LIBPROCESS_SSL_CERT_FILE")
    try:
        context.set_ciphers(_setting("CIPHERS") or "DEFAULT")
        context.load_cert_chain(certificate, key)
        if verifies and (_setting("CA_FILE") or _setting("CA_DIR")):
            context.load_verify_locations(_setting("CA_FILE"), _setting("CA_DIR"))
        elif verifies:
            context.set_default_verify_paths()
    except OSError as error:
        sys.exit(f"Could not load the cert file {certificate}, its key, its CA or the ciphers: {error}")
    return context


def _setting(name: str) -> str | None:
    return os.environ.get(f"LIBPROCESS_SSL_{name}", os.environ.get(f"SSL_{name}"))


def _is_on(*names: str) -> bool:
    return any(_setting(name) in ("true", "1") for name in names)
