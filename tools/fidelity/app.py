"""A small app server on port 8080. Given a database's host and port, it writes a row for each request."""

import socketserver
import sys
from pathlib import Path

from wire import sql

DATABASE_TIMEOUT_S = 1.0
# While this file exists, every request fails.
GRAY = Path("/run/gray")


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        while self.rfile.readline().strip():
            pass
        is_done = len(sys.argv) == 1 or sql(sys.argv[1], int(sys.argv[2]), timeout_s=DATABASE_TIMEOUT_S)
        status = "200 OK" if is_done and not GRAY.exists() else "503 Service Unavailable"
        host = self.connection.getsockname()[0]
        self.wfile.write(f"HTTP/1.0 {status}\r\nServed-By: {host}\r\nContent-Length: 0\r\n\r\n".encode())


class Server(socketserver.ThreadingTCPServer):
    request_queue_size = 1024
    allow_reuse_address = True


if __name__ == "__main__":
    Server(("", 8080), Handler).serve_forever()
