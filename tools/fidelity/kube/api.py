"""A minimal client for the Kubernetes API."""

import json
import ssl
import threading
from collections.abc import Callable
from http.client import HTTPResponse, HTTPSConnection
from pathlib import Path
from typing import Any

Object = dict[str, Any]

NODES = "/api/v1/nodes"
PODS = "/api/v1/namespaces/default/pods"
SERVICES = "/api/v1/namespaces/default/services"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

# Longer than an experiment, because a watch can be idle for all of it.
TIMEOUT_S = 180


class ApiError(Exception):
    """A response with an error status."""


class NotFoundError(ApiError):
    """The object doesn't exist."""


class TooManyRequestsError(ApiError):
    """The status 429, which is also the response to an eviction that a disruption budget refuses."""


class Api:
    """A client with one persistent connection per thread, because TLS handshakes would use most of its CPU time."""

    def __init__(self, host: str, port: int, certificate: Path, token: str) -> None:
        self.host, self.port, self.token = host, port, token
        self.context = ssl.create_default_context(cafile=certificate)
        self.thread = threading.local()

    def open(self, method: str, path: str, body: Object | None = None) -> HTTPResponse:
        if not hasattr(self.thread, "connection"):
            self.thread.connection = HTTPSConnection(self.host, self.port, timeout=TIMEOUT_S, context=self.context)
        connection: HTTPSConnection = self.thread.connection
        headers = {
            "Authorization": f"Bearer {self.token}",
            "Content-Type": "application/strategic-merge-patch+json" if method == "PATCH" else "application/json",
        }
        try:
            connection.request(method, path, json.dumps(body) if body else None, headers)
            response = connection.getresponse()
        except OSError:
            connection.close()
            raise
        if response.status >= 400:
            error = {404: NotFoundError, 429: TooManyRequestsError}.get(response.status, ApiError)
            raise error(f"{method} {path}: {response.status} {response.read().decode()}")
        return response

    def request(self, method: str, path: str, body: Object | None = None) -> Object:
        return dict(json.load(self.open(method, path, body)))

    def items(self, path: str) -> list[Object]:
        return list(self.request("GET", path)["items"])

    def is_ready(self) -> bool:
        try:
            return self.open("GET", "/readyz").read() == b"ok"
        except (OSError, ApiError):
            return False

    def watch(self, path: str, *handlers: Callable[[Object, bool], None]) -> None:
        """Starts a thread that calls the handlers with each changed object, and whether it was deleted."""

        def follow() -> None:
            for change in map(json.loads, self.open("GET", f"{path}?watch=true&resourceVersion=0")):
                if change["type"] == "ERROR":
                    raise ApiError(f"watching {path}: {change['object']}")
                for handler in handlers:
                    handler(change["object"], change["type"] == "DELETED")
            raise ApiError(f"watching {path}: the server closed the connection")

        threading.Thread(target=follow, daemon=True).start()
