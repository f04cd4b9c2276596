"""App servers behind one load balancer. The primaries are the servers that get requests."""

import time
from abc import abstractmethod

from experiment import start_app, wait_for
from network import Machine
from wire import http

from ..system import System


class Pool(System):
    VERBS = ("kill", "process_crash", "freeze", "stop", "isolate", "gray")
    EVERY_MS = 40
    TIMEOUT_MS = 2800
    IS_POISSON = True

    @abstractmethod
    def start_balancer(self, machine: Machine) -> None: ...

    def bystanders(self) -> list[str]:
        return ["balancer"]

    def settle_s(self) -> float:
        return 12

    def launch(self, name: str) -> None:
        start_app(self.machines[name])

    def set_up(self) -> None:
        for name in self.nodes:
            self.launch(name)
        wait_for("the app servers", lambda: all(http(self.address(name), 8080) for name in self.nodes))
        self.start_balancer(self.machines["balancer"])
        # Until a server has passed a check of HAProxy's, a single failure marks it down.
        time.sleep(3)

    def request(self, number: int) -> str | None:
        target = f"{self.settings['request']} /{number}"
        found = http(self.address("balancer"), 80, target, expected=rb"y: (192[.\d]+)\r", timeout_s=self.timeout_s)
        return self.name_at(found[1]) if found else None

    def apply(self, verb: str, names: list[str]) -> None:
        if verb == "gray":
            self.machines[names[0]].write("gray", "")
        elif verb == "recover":
            (self.machines[names[0]].files / "run/gray").unlink()
        else:
            super().apply(verb, names)
