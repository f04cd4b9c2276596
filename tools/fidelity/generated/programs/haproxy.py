"""HAProxy in front of app servers."""

from typing import ClassVar

from network import Machine

from ..system import lines
from .pool import Pool


class HaProxy(Pool):
    CHOICES: ClassVar = {
        "nodes": (2, 3, 3),
        "request": ("GET", "POST"),
        "mode": ("http", "http", "tcp"),
        "balance": ("roundrobin", "roundrobin", "leastconn", "random"),
        "retries": (0, 1, 3),
        "retry-on": (None, "all-retryable-errors", "conn-failure empty-response 503", "response-timeout"),
        "timeout connect": ("400ms", "1500ms"),
        "timeout server": ("1s", "2s"),
        "timeout check": (None, "300ms", "2s"),
        "timeout queue": (None, "2s"),
        "option redispatch": (False, True),
        "option httpchk": (False, True),
        "inter": ("500ms", "1s"),
        "fall": (1, 3),
        "rise": (1, 3),
        "slowstart": (None, "4s"),
        "maxconn": (None, None, 4),
        "weight": (1, 3),
        "backup": (False, False, True),
    }
    VERSION = ("haproxy", "-v")

    def files(self) -> dict[str, str]:
        settings = self.settings
        of_proxy = [name for name in settings if name.startswith(("mode", "balance", "retr", "timeout"))]
        of_servers = [name for name in ("inter", "fall", "rise", "slowstart", "maxconn") if settings[name]]
        text = lines(
            "global\n  maxconn 500\n  nbthread 1\nlisten web\n  bind *:80\n  timeout client 30s",
            *(f"  {name} {settings[name]}" for name in of_proxy if settings[name] is not None),
            *(f"  {name}" for name in ("option redispatch", "option httpchk") if settings[name]),
            "  default-server " + " ".join(f"{name} {settings[name]}" for name in of_servers),
            *(
                f"  server web-{name} {self.address(name)}:8080 check"
                + f" weight {settings['weight']}" * (name == "A" and settings["balance"] == "roundrobin")
                + " backup" * (name == self.nodes[-1] and settings["backup"])
                for name in self.nodes
            ),
        )
        return {"balancer.haproxy.cfg": text}

    def start_balancer(self, machine: Machine) -> None:
        machine.start("haproxy", "-db", "-f", "/run/haproxy.cfg")
