"""Calls libarchive with Mesos' settings. bsdtar would not do: it has its own rules for links, warnings and locales."""

from __future__ import annotations

import ctypes
import locale
import os
from ctypes import c_char_p, c_int, c_size_t, c_void_p
from pathlib import Path
from typing import Any

from .downloads import FetchError
from .settings import abort

# The constants of archive.h.
OK, END_OF_ARCHIVE = 0, 1
RESTORE_TIMES, REFUSE_PARENT = 0x4, 0x200
BLOCK_BYTES = 10240

_library = ctypes.CDLL("libarchive.so.13")


def _function(name: str, result: Any, *arguments: Any) -> Any:
    return ctypes.CFUNCTYPE(result, *arguments)((f"archive_{name}", _library))


def extract(archive: Path, folder: Path, allow_parent: bool) -> None:
    """Unpacks an archive of any format. As in Mesos, even a warning raises FetchError."""
    # Mesos never sets a locale, so libarchive cannot convert names outside ASCII.
    locale.setlocale(locale.LC_ALL, "C")
    options = RESTORE_TIMES if allow_parent else RESTORE_TIMES | REFUSE_PARENT
    next_entry = _function("read_next_header", c_int, c_void_p, c_void_p)
    write = _function("read_extract", c_int, c_void_p, c_void_p, c_int)
    reader, entry = _function("read_new", c_void_p)(), c_void_p()

    def check(result: int) -> None:
        if result != OK:
            cause = _function("error_string", c_char_p, c_void_p)(reader) or b"unknown error"
            raise FetchError(f"Failed to extract archive '{archive}' to '{folder}': {os.fsdecode(cause)}")

    try:
        for kind in ("format", "filter"):
            _function(f"read_support_{kind}_all", c_int, c_void_p)(reader)
        with archive.open("rb") as file:
            check(_function("read_open_fd", c_int, c_void_p, c_int, c_size_t)(reader, file.fileno(), BLOCK_BYTES))
            while (result := next_entry(reader, ctypes.byref(entry))) != END_OF_ARCHIVE:
                check(result)
                _move(entry, "hardlink", folder)
                if not _move(entry, "pathname", folder):
                    abort(f"'{archive}' contains a name outside ASCII")
                check(write(reader, entry, options))
    finally:
        # This also sets the modes and times of folders.
        _function("read_free", c_int, c_void_p)(reader)


def _move(entry: c_void_p, field: str, folder: Path) -> bool:
    """Puts the folder before one of an entry's paths. Returns False if that path is missing or unreadable."""
    path = _function(f"entry_{field}_utf8", c_char_p, c_void_p)(entry)
    if path is not None:
        _function(f"entry_update_{field}_utf8", c_int, c_void_p, c_char_p)(entry, bytes(folder) + b"/" + path)
    return path is not None
