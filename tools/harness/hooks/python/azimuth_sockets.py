"""Refuses connections to AWS and, if the guard asks for that, to outside hosts. It also records closed loopback ports.

Mocks such as moto, responses and VCR.py respond before a socket is used, so their requests are not refused.
"""

from __future__ import annotations

import os

from azimuth_settings import settings

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

refusal_listeners: list[Callable[[str], None]] = []
"""The functions that are called with a refused host name. They may raise an error of their own."""

_LOOPBACK = ("localhost", "127.0.0.1", "::1", "0.0.0.0")


class AwsRefusedError(RuntimeError):
    """The error for an AWS host. It is no OSError, because botocore would retry that for up to half a minute."""


def patch_socket(socket: Any) -> None:
    getaddrinfo, connect = socket.getaddrinfo, socket.socket.connect
    name_by_address: dict[object, str] = {}

    def checked_getaddrinfo(host: object, *args: Any, **kwargs: Any) -> Any:
        _check(host)
        found = getaddrinfo(host, *args, **kwargs)
        if isinstance(host, (str, bytes)) and isinstance(found, list):
            for *_, (address, *_) in found:
                if address != host:
                    name_by_address[address] = os.fsdecode(host)
        return found

    def checked_connect(self: Any, address: Any) -> None:
        host = address[0] if isinstance(address, tuple) and address else None
        _check(host)
        # A datagram socket may connect only to learn its own address.
        is_remote = isinstance(host, str) and host not in ("", *_LOOPBACK) and self.type == socket.SOCK_STREAM
        if is_remote and self.family in (socket.AF_INET, socket.AF_INET6) and settings.refuses_outside():
            resolved = getaddrinfo(host, None, self.family)[0][4][0]
            _check_outside(name_by_address.get(host, str(host)), resolved)
        try:
            connect(self, address)
        except ConnectionRefusedError:
            if host in _LOOPBACK:
                settings.record("closed", address[1])
            raise
        finally:
            # The guard could not tell an allowed host by its address, which may change with each lookup.
            if is_remote and name_by_address.get(str(host), str(host)).lower().strip("[].") in settings["allowedHosts"]:
                settings.record("hooked", f"{self.getsockname()[1]}:{address[1]}")

    socket.getaddrinfo = checked_getaddrinfo
    socket.socket.connect = checked_connect


def patch_http(client: Any) -> None:
    """Refuses a request that asks a proxy for an AWS host, because the program may name a proxy in its code."""
    import re

    request_line = re.compile(rb"(?:CONNECT |[A-Z]+ https?://)(\[[^\]]+\]|[^\s:/]+)\S* HTTP/1")
    send = client.HTTPConnection.send

    def checked_send(self: object, data: object) -> None:
        match = request_line.match(data) if isinstance(data, bytes) else None
        if match:
            _check(match[1])
        send(self, data)

    client.HTTPConnection.send = checked_send


def _check_outside(name: str, address: str) -> None:
    import re

    host = name.lower().strip("[].")
    if {"*", host} & set(settings["allowedHosts"]) or re.search(settings["privateAddress"], address):
        return
    settings.record("outside", host)
    message = f"Azimuth refused a connection to {host}, because it repeats this program's calls."
    raise ConnectionRefusedError(message)


def _check(given: object) -> None:
    if not isinstance(given, (str, bytes)) or given in _LOOPBACK:
        return
    host = os.fsdecode(given).lower().strip("[].")
    is_metadata = host in settings["metadataAddresses"]
    is_aws = is_metadata or any(f".{host}".endswith(f".{domain}") for domain in settings["domains"])
    if not is_aws or settings["allowAws"] or host in settings["allowedHosts"]:
        return
    settings.record("refused", host)
    message = f"Azimuth refused a connection to {host}, which belongs to AWS."
    # Libraries probe these addresses to learn where they run, and expect a network error elsewhere.
    if is_metadata:
        raise ConnectionRefusedError(message)
    for listener in refusal_listeners:
        listener(host)
    raise AwsRefusedError(message)
