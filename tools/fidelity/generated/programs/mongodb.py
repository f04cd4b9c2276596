"""A MongoDB replica set. The last members may be arbiters."""

import json
import time
from typing import Any, ClassVar

import pymongo
from pymongo.errors import PyMongoError

from experiment import stagger, wait_for

from ..installed import MONGOD
from ..system import FAULTS, Group, Settings

CONFIG = """\
storage: {{dbPath: /run/mongodb, wiredTiger: {{engineConfig: {{cacheSizeGB: 0.25}}}}}}
net: {{bindIp: {host}, unixDomainSocket: {{enabled: false}}}}
replication: {{replSetName: shop, oplogSizeMB: 16}}
systemLog: {{quiet: true}}
setParameter:
  diagnosticDataCollectionEnabled: false
  replElectionTimeoutOffsetLimitFraction: {fraction}
"""


class MongoDb(Group):
    CHOICES: ClassVar = {
        "nodes": (3, 3, 3, 4),
        "arbiters": (0, 1),
        "writeConcern": ("majority", 1),
        "electionTimeoutMillis": (3000, 5000),
        "heartbeatIntervalMillis": (500, 1000),
        "replElectionTimeoutOffsetLimitFraction": (0.15, 0.5),
    }
    VERSION = (str(MONGOD), "--version")
    VERBS = (*FAULTS, "switchover")
    WEIGHT = 3

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self.clients: dict[str, pymongo.MongoClient[dict[str, Any]]] = {}

    def table(self) -> Settings:
        return self.settings

    def replica_set(self) -> dict[str, Any]:
        with_data = len(self.nodes) - self.settings["arbiters"]
        members = [
            {"_id": i, "host": self.address(name), "arbiterOnly": i >= with_data} for i, name in enumerate(self.nodes)
        ]
        timings = {name: value for name, value in self.settings.items() if name.endswith("Millis")}
        return {"_id": "shop", "members": members, "settings": timings}

    def files(self) -> dict[str, str]:
        fraction = self.settings["replElectionTimeoutOffsetLimitFraction"]
        files = {
            f"{name}.mongod.conf": CONFIG.format(host=self.address(name), fraction=fraction) for name in self.nodes
        }
        return files | {"A.replica-set.json": json.dumps(self.replica_set())}

    def settle_s(self) -> float:
        # A stop takes 15 s.
        return 22

    def launch(self, name: str) -> None:
        (self.machines[name].files / "run/mongodb").mkdir(exist_ok=True)
        self.machines[name].start(str(MONGOD), "--config", "/run/mongod.conf")

    def command(
        self, name: str, command: dict[str, Any], database: str = "admin", timeout_s: float = 10
    ) -> dict[str, Any]:
        """Returns the response, which is empty after an error."""
        try:
            with pymongo.timeout(timeout_s):
                return self.clients[self.machines[name].address][database].command(command)
        except PyMongoError:
            return {}

    def set_up(self) -> None:
        for name in self.nodes:
            self.launch(name)
            host = self.address(name)
            self.clients[host] = pymongo.MongoClient(
                host, directConnection=True, heartbeatFrequencyMS=500, connectTimeoutMS=500
            )
            stagger(2)
        wait_for("the replica set", lambda: self.command("A", {"replSetInitiate": self.replica_set()}))
        wait_for(
            "all members",
            lambda: "PRIMARY" in self.states() and set(self.states()) <= {"PRIMARY", "SECONDARY", "ARBITER"},
        )
        self.call_first(self.nodes[self.states().index("PRIMARY")])
        time.sleep(5)

    def states(self) -> list[str]:
        return [member["stateStr"] for member in self.command("A", {"replSetGetStatus": 1}).get("members", [])]

    def write(self, name: str, number: int) -> object:
        insert = {"insert": "t", "documents": [{"_id": number}], "writeConcern": {"w": self.settings["writeConcern"]}}
        response = self.command(name, insert, "t", self.timeout_s)
        return response.get("n") and "writeConcernError" not in response

    def read_from(self, name: str) -> object:
        # On a direct connection, the driver would let a secondary answer.
        find = {"find": "t", "filter": {"_id": 1}, "$readPreference": {"mode": "primary"}}
        return self.command(name, find, "t", self.timeout_s)

    def read_value(self, name: str) -> int | None:
        response = self.command(name, {"distinct": "t", "key": "_id"}, "t", self.timeout_s)
        return max(map(int, response.get("values", [])), default=None)

    def stored(self, name: str) -> set[int]:
        return set(
            wait_for("the documents", lambda: self.command(name, {"distinct": "t", "key": "_id"}, "t"))["values"]
        )

    def apply(self, verb: str, names: list[str]) -> None:
        if verb == "switchover":
            self.command(self.nodes[self.position % len(self.nodes)], {"replSetStepDown": 60})
        else:
            super().apply(verb, names)
