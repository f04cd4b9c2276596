"""Minimal clients. Each request uses a new connection."""

import re
import socket
import struct

TIMEOUT_S = 2.0


def request(
    host: str, port: int, payload: bytes, expected: bytes, timeout_s: float = TIMEOUT_S
) -> re.Match[bytes] | None:
    """Sends a request, and reads until the response matches a pattern. Returns `None` if it never does."""
    response = b""
    try:
        with socket.create_connection((host, port), timeout_s) as connection:
            connection.sendall(payload)
            while chunk := connection.recv(65536):
                response += chunk
                if match := re.search(expected, response, re.DOTALL):
                    return match
    except OSError:
        pass
    return None


def http(
    host: str, port: int, target: str = "POST /", body: str = "", expected: bytes = b"", timeout_s: float = TIMEOUT_S
) -> re.Match[bytes] | None:
    """Sends an HTTP request, which must get the status 200."""
    payload = f"{target} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    return request(host, port, payload.encode(), rb"^HTTP/1\.. 200 .*" + expected, timeout_s)


def sql(host: str, port: int, statement: str = "insert into t values (1)", timeout_s: float = TIMEOUT_S) -> bool:
    """Runs a statement that ends with an `INSERT` on PostgreSQL, and returns whether it was committed."""
    return bool(postgres(host, port, statement, rb"INSERT 0 1\x00Z", timeout_s))


def postgres(
    host: str, port: int, statement: str, expected: bytes, timeout_s: float = TIMEOUT_S
) -> re.Match[bytes] | None:
    """Sends a statement to PostgreSQL."""
    startup, query = b"\0\3\0\0user\0postgres\0\0", statement.encode() + b"\0"
    payload = (
        struct.pack("!i", 4 + len(startup)) + startup + struct.pack("!ci", b"Q", 4 + len(query)) + query + b"X\0\0\0\4"
    )
    return request(host, port, payload, expected, timeout_s)
