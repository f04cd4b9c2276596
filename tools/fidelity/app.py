"""A small app server on port 8080. Given a database's host and port, it writes a row for each request."""

import socketserver
import sys

from wire import sql

DATABASE_TIMEOUT_S = 1.0


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        while self.rfile.readline().strip():
            pass
        is_done = len(sys.argv) == 1 or sql(sys.argv[1], int(sys.argv[2]), timeout_s=DATABASE_TIMEOUT_S)
        self.wfile.write(
            b"HTTP/1.0 %s\r\nContent-Length: 0\r\n\r\n" % (b"200 OK" if is_done else b"503 Service Unavailable")
        )


class Server(socketserver.ThreadingTCPServer):
    request_queue_size = 1024


if __name__ == "__main__":
    Server(("", 8080), Handler).serve_forever()
