"""A client for the key-value stores of a Lattice node.

Copy this file into your program. It needs Python 3.8 or newer, and no packages.
"""

from __future__ import annotations

import http.client
import json
import os
import sys
import time
from base64 import b64decode, b64encode
from pathlib import Path
from typing import Iterator
from urllib.parse import quote

# The node sends something at least every 15 seconds, so a longer silence means that the connection is broken.
TIMEOUT_SECONDS = 40
RETRY_SECONDS = 1


class LatticeError(Exception):
    """`code` is a word for programs, such as "not-found". The message is for people."""

    def __init__(self, code: str, message: str, retry: bool = False, details: dict[str, str] | None = None):
        super().__init__(message)
        self.code = code
        self.retry = retry
        self.details = details or {}


class Store:
    """A key-value store, given by its name or id. All methods raise `LatticeError`.

    Keys are text. Values are bytes; `set` also takes text and encodes it as UTF-8.
    """

    def __init__(self, name: str, port: int = 8123, token: str | None = None):
        """By default, uses the token of this user's node on this machine."""
        self._name = quote(name, safe="")
        self._port = port
        self._token = read_token() if token is None else token.strip()

    def get(self, key: str) -> bytes | None:
        """Returns None if the key does not exist."""
        try:
            with self._send("GET", self._path_of(key)) as response:
                return response.read()
        except LatticeError as error:
            if error.details.get("missing") == "key":
                return None
            raise

    def set(self, key: str, value: bytes | str) -> None:
        body = value.encode() if isinstance(value, str) else bytes(value)
        self._send("PUT", self._path_of(key), body).close()

    def delete(self, key: str) -> None:
        """Does nothing if the key does not exist."""
        self._send("DELETE", self._path_of(key)).close()

    def list(self, prefix: str = "") -> Iterator[tuple[str, bytes]]:
        """Yields the keys that start with `prefix`, in order, with their values."""
        cursor = ""
        while True:
            with self._call("List", prefix=_encode(prefix), cursor=cursor) as response:
                page = json.load(response)
            for entry in page["entries"]:
                yield _decode(entry["key"]), b64decode(entry["value"])
            cursor = page["next"]
            if cursor == "":
                return

    def watch(self, prefix: str = "") -> Iterator[tuple[str, bytes | None]]:
        """Yields the current keys and values, then each change. A deleted key has the value None.

        If the connection breaks, for example because the node restarts, this waits for the node and continues. Some
        values may then come twice.
        """
        known = set()
        # The keys of a complete state while it arrives, otherwise None.
        arriving = None
        for event in self._events(prefix):
            kind, key = event["kind"], _decode(event["key"])
            if kind == "KIND_GAP":
                arriving = set()
            elif kind == "KIND_PUT":
                known.add(key)
                if arriving is not None:
                    arriving.add(key)
                yield key, b64decode(event["value"])
            elif kind == "KIND_DELETE":
                known.discard(key)
                yield key, None
            elif kind == "KIND_READY" and arriving is not None:
                # These keys were deleted while there was no connection.
                deleted, known, arriving = known - arriving, arriving, None
                for key in sorted(deleted):
                    yield key, None

    def _events(self, prefix: str) -> Iterator[dict[str, str]]:
        """Yields events without end. KIND_GAP comes before each complete state, also before the first."""
        resume = ""
        was_connected = False
        while True:
            try:
                with self._call("Watch", prefix=_encode(prefix), resume=resume) as response:
                    was_connected = True
                    if resume == "":
                        yield {"kind": "KIND_GAP", "key": ""}
                    for event in self._read_events(response):
                        resume = event["resume"]
                        yield event
            except LatticeError as error:
                if not (was_connected and error.retry):
                    raise
            time.sleep(RETRY_SECONDS)

    def _read_events(self, response: http.client.HTTPResponse) -> Iterator[dict[str, str]]:
        """Parses server-sent events. Ends or raises if the connection breaks."""
        name = ""
        while True:
            try:
                line = response.readline()
            except (OSError, http.client.HTTPException) as error:
                raise self._unreachable() from error
            # A broken connection can cut a line.
            if not line.endswith(b"\n") or name == "end":
                return
            field, _, text = line.decode().strip().partition(": ")
            if field == "event":
                name = text
            elif field == "data" and name == "problem":
                raise self._error_of(text)
            elif field == "data" and name == "":
                yield json.loads(text)

    def _path_of(self, key: str) -> str:
        return f"/stores/{self._name}/keys/{quote(_bytes_of(key), safe='')}"

    def _call(self, method: str, **request: str) -> http.client.HTTPResponse:
        return self._send("POST", f"/api/KvStore/{method}?store={self._name}", json.dumps(request).encode())

    def _send(self, method: str, path: str, body: bytes | None = None) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection("localhost", self._port, timeout=TIMEOUT_SECONDS)
        headers = {"Authorization": f"Bearer {self._token}", "Connection": "close"}
        try:
            try:
                connection.request(method, path, body, headers)
            except (BrokenPipeError, ConnectionResetError):
                # The node does not read a body that is much too long, but its response says so.
                pass
            response = connection.getresponse()
            if response.status < 300:
                return response
            with response:
                raise self._error_of(response.read(), f"{response.status} {response.reason}")
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            # A write that got no answer may have happened.
            is_safe = method not in ("PUT", "DELETE") or isinstance(error, ConnectionRefusedError)
            raise self._unreachable(retry=is_safe) from error

    def _error_of(self, problem: bytes | str, status: str = "") -> LatticeError:
        try:
            known = json.loads(problem)
            return LatticeError(known["code"], known["detail"], known["retry"], known.get("details"))
        except (ValueError, KeyError, TypeError):
            message = f"port {self._port} answers {status!r} without a reason: is it a Lattice node?"
            return LatticeError("unavailable", message)

    def _unreachable(self, retry: bool = True) -> LatticeError:
        message = f'no node answers on port {self._port}: start it with "lattice --daemon", or check the port'
        return LatticeError("unavailable", message, retry=retry)


def read_token() -> str:
    """Returns the token of the node whose data directory is `LATTICE_DATA` or the default one."""
    path = _data_directory() / "lattice.token"
    try:
        return path.read_text().strip()
    except OSError as error:
        message = f"cannot read {path}: start a node, set LATTICE_DATA to its data directory, or pass its token"
        raise LatticeError("unauthenticated", message) from error


def _data_directory() -> Path:
    given = os.environ.get("LATTICE_DATA")
    if given:
        return Path(given)
    if sys.platform == "darwin":
        return Path.home() / "Library" / "Application Support" / "lattice"
    shared = Path(os.environ.get("XDG_DATA_HOME") or "")
    return (shared if shared.is_absolute() else Path.home() / ".local" / "share") / "lattice"


# Keys that are not UTF-8 become text that `get`, `set` and `delete` understand.
def _bytes_of(key: str) -> bytes:
    return key.encode("utf-8", "surrogateescape")


def _encode(key: str) -> str:
    return b64encode(_bytes_of(key)).decode()


def _decode(key: str) -> str:
    return b64decode(key).decode("utf-8", "surrogateescape")
