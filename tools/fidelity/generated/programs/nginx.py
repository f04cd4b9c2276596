"""nginx in front of app servers."""

from typing import ClassVar

from network import Machine

from ..system import lines
from .pool import Pool


def config(upstream: list[str], location: list[str], *of_http: str) -> str:
    return lines(
        "pid /run/nginx.pid;\nerror_log stderr;\nevents {}\nhttp {\n  access_log off;",
        *(f"  {line};" for line in of_http if line),
        "  upstream web {",
        *(f"    {line};" for line in upstream if line),
        "  }\n  server {\n    listen 80;\n    location / {\n      proxy_pass http://web;",
        *(f"      {line};" for line in location if line),
        "    }\n  }\n}",
    )


def start(machine: Machine) -> None:
    # Debian's nginx keeps its temporary files there.
    (machine.files / "var/lib/nginx").mkdir(exist_ok=True)
    machine.start("nginx", "-g", "daemon off;", "-c", "/run/nginx.conf")


class Nginx(Pool):
    CHOICES: ClassVar = {
        "nodes": (2, 3, 3),
        "request": ("GET", "POST"),
        "method": ("", "", "least_conn", "random", "random two", "hash $request_uri consistent"),
        "max_fails": (0, 1, 3),
        "fail_timeout": ("2s", "5s"),
        "max_conns": (0, 0, 4),
        "weight": (1, 3),
        "backup": (False, False, True),
        "proxy_connect_timeout": ("500ms", "2s", "60s"),
        "proxy_read_timeout": ("1s", "2s"),
        "proxy_next_upstream": (
            "error timeout",
            "error",
            "timeout http_503",
            "error timeout http_503 non_idempotent",
            "off",
        ),
        "proxy_next_upstream_tries": (0, 0, 1, 2),
        "burst": (None, None, None, 2, 20),
    }
    VERSION = ("nginx", "-v")

    def files(self) -> dict[str, str]:
        settings = self.settings
        servers = [
            f"server {self.address(name)}:8080 "
            + " ".join(f"{key}={settings[key]}" for key in ("max_fails", "fail_timeout", "max_conns"))
            + f" weight={settings['weight']}" * (name == "A" and not settings["method"])
            # nginx refuses backup servers with the other methods.
            + " backup" * (name == self.nodes[-1] and settings["backup"] and settings["method"] in ("", "least_conn"))
            for name in self.nodes
        ]
        location = [f"{name} {value}" for name, value in settings.items() if name.startswith("proxy_")]
        location.append(f"limit_req zone=all burst={settings['burst']} nodelay" * bool(settings["burst"]))
        zone = "limit_req_zone $server_port zone=all:1m rate=20r/s" * bool(settings["burst"])
        return {"balancer.nginx.conf": config([settings["method"], *servers], location, zone)}

    def start_balancer(self, machine: Machine) -> None:
        start(machine)
