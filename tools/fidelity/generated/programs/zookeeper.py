"""ZooKeeper. Each write opens a session and creates a node."""

import re
import struct
from typing import ClassVar

from experiment import wait_for
from products.zookeeper import CONNECT, JAVA, PORT, SERVER, SUCCESS
from wire import request

from ..system import Group, lines

CREATE, GET_CHILDREN, PING = 1, 8, 11


def sized(*parts: bytes) -> bytes:
    return b"".join(struct.pack("!i", len(part)) + part for part in parts)


class ZooKeeper(Group):
    CHOICES: ClassVar = {"nodes": (3, 3, 4, 5), "tickTime": (500, 1000), "initLimit": (5, 10), "syncLimit": (2, 4)}
    VERSION = ("dpkg-query", "--show", "zookeeper")
    WEIGHT = 2

    def files(self) -> dict[str, str]:
        text = lines(
            *(f"{name}={value}" for name, value in self.settings.items() if name != "nodes"),
            "dataDir=/run",
            f"clientPort={PORT}",
            "maxClientCnxns=0",
            "admin.enableServer=false",
            *(f"server.{host}={self.address(name)}:2888:3888" for name, host in self.hosts().items()),
        )
        return {f"{name}.zoo.cfg": text for name in self.nodes}

    def settle_s(self) -> float:
        return 15

    def launch(self, name: str) -> None:
        self.machines[name].start(*JAVA, *SERVER, "/run/zoo.cfg")

    def set_up(self) -> None:
        for name, host in self.hosts().items():
            self.machines[name].write("myid", str(host))
            self.launch(name)
        for name in self.nodes:
            self.stored(name)
        self.call_first(wait_for("a leader", self.leaders).pop())

    def leaders(self) -> set[str]:
        return {name for name in self.nodes if request(self.machines[name].address, PORT, b"srvr", b"Mode: leader")}

    def primaries(self, serving: set[str]) -> set[str]:
        return serving and self.leaders()

    def write(self, name: str, number: int) -> object:
        open_to_all = struct.pack("!ii", 1, 31) + sized(b"world", b"anyone")
        create = struct.pack("!ii", 1, CREATE) + sized(b"/w%d;" % number, b"") + open_to_all + struct.pack("!i", 0)
        return request(self.machines[name].address, PORT, sized(CONNECT, create), SUCCESS, self.timeout_s)

    def stored(self, name: str) -> set[int]:
        # The answer to the ping marks the end of the list.
        children, ping = struct.pack("!ii", 1, GET_CHILDREN) + sized(b"/") + b"\0", struct.pack("!ii", -2, PING)
        payload, expected = sized(CONNECT, children, ping), SUCCESS + b".*" + ping[:4]
        found = wait_for("the nodes", lambda: request(self.machines[name].address, PORT, payload, expected))
        return set(map(int, re.findall(rb"w(\d+);", found[0])))
