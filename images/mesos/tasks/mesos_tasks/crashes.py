"""Marks a bug of these programs in the sandbox's stderr, so that it is not held against the framework under test.

automation/observation/evidence/own-crashes.ts looks for the mark.
"""

from __future__ import annotations

import sys
from contextlib import suppress
from pathlib import Path

MARK = "mesos-matrix's "


def mark_crashes() -> None:
    """Reports any exception that ends the program."""
    sys.excepthook = lambda _kind, error, _traceback: report_crash(error)


def report_crash(error: BaseException) -> str:
    """Prints the traceback and a line with the mark, and returns that line."""
    sys.__excepthook__(type(error), error, error.__traceback__)
    line = f"{MARK}{Path(sys.argv[0]).name} failed: {type(error).__name__}: {error}"
    print(line, file=sys.stderr, flush=True)
    return line


def repeat_crash(stderr: Path) -> None:
    """Copies the mark from the sandbox of a nested container that did not start, because no task links to it."""
    with suppress(OSError):
        lines = stderr.read_text(errors="replace").splitlines(keepends=True)
        sys.stderr.writelines(line for line in lines if line.startswith(MARK))
