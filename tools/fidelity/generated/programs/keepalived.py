"""keepalived beside nginx. The client uses the virtual IP, and the primaries are the machines that hold it."""

import time
from typing import ClassVar

from experiment import stagger, start_app, wait_for
from network import ip
from products.keepalived import VIP
from wire import http

from ..system import Settings, System, lines
from . import nginx


class Keepalived(System):
    CHOICES: ClassVar = {
        "nodes": (2,),
        "version": (2, 3),
        "advert_int": (1, 2),
        "down_timer_adverts": (3, 3, 2),
        "priority": (140, 100),
        "nopreempt": ("", "", "lb-1", "lb-2", "lb-1 lb-2"),
        "preempt_delay": (0, 4),
        "garp_master_refresh": (0, 3),
        "vrrp_higher_prio_send_advert": (False, True),
        "track_script": (True, True, True, False),
        "interval": (1, 2),
        "fall": (1, 2),
        "rise": (1, 2),
        "weight": (0, -20, -60, 20),
        # The setting that has another value on the second node.
        "differs": (None, None, None, None, "advert_int", "auth_pass"),
    }
    VERSION = ("keepalived", "--version")
    VERBS = ("kill", "stop", "isolate", "cut", "service_crash", "service_crash")

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self.nodes = ["lb-1", "lb-2"]

    def bystanders(self) -> list[str]:
        return ["app"]

    def config(self, name: str) -> str:
        settings, is_second = self.settings, name == "lb-2"
        differs = settings["differs"] if is_second else None
        script = "".join(f"  {key} {settings[key]}\n" for key in ("interval", "fall", "rise", "weight"))
        password = "other" if differs == "auth_pass" else "example"
        return lines(
            f"global_defs {{\n  router_id {name}\n  script_user root\n  vrrp_version {settings['version']}",
            "  vrrp_higher_prio_send_advert true" * settings["vrrp_higher_prio_send_advert"],
            "}",
            f'vrrp_script nginx {{\n  script "/usr/bin/pgrep -x nginx"\n{script}}}' * settings["track_script"],
            "vrrp_instance web {\n  state BACKUP\n  interface eth0\n  virtual_router_id 51",
            f"  priority {settings['priority'] if is_second else 150}",
            f"  advert_int {settings['advert_int'] + (differs == 'advert_int')}",
            f"  down_timer_adverts {settings['down_timer_adverts']}",
            f"  garp_master_refresh {settings['garp_master_refresh']}",
            "  nopreempt" if name in settings["nopreempt"] else f"  preempt_delay {settings['preempt_delay']}",
            f"  authentication {{\n    auth_type PASS\n    auth_pass {password}\n  }}",
            f"  virtual_ipaddress {{\n    {VIP}/24\n  }}",
            "  track_script {\n    nginx\n  }" * settings["track_script"],
            "}",
        )

    def files(self) -> dict[str, str]:
        proxy = nginx.config([f"server {self.address('app')}:8080"], [])
        return {f"{name}.keepalived.conf": self.config(name) for name in self.nodes} | {"lb-1.nginx.conf": proxy}

    def settle_s(self) -> float:
        return 20

    def launch(self, name: str) -> None:
        machine = self.machines[name]
        machine.write("nginx.conf", self.files()["lb-1.nginx.conf"])
        nginx.start(machine)
        options = ("--dont-fork", "--log-console", "--no-syslog", "--vrrp")
        machine.start("keepalived", *options, "--use-file", "/run/keepalived.conf")

    def set_up(self) -> None:
        start_app(self.machines["app"])
        self.launch("lb-1")
        wait_for("the virtual IP", lambda: self.primaries(set()))
        stagger(2)
        self.launch("lb-2")
        time.sleep(16)

    def request(self, number: int) -> str | None:
        return "app" if http(VIP, 80, timeout_s=self.timeout_s) else None

    def primaries(self, serving: set[str]) -> set[str]:
        return {name for name in self.nodes if VIP in self.machines[name].read("ip", "address")}

    def apply(self, verb: str, names: list[str]) -> None:
        if verb != "service_crash":
            super().apply(verb, names)
        elif any(name == "nginx" for name, _ in self.machines[names[0]].processes().values()):
            self.machines[names[0]].inject("service", "nginx")
        if verb == "kill":
            ip(f"address flush dev eth0 to {VIP}", prefix=self.machines[names[0]].enter)
