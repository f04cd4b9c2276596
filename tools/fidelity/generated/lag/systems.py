"""The real programs. x is the highest number that a node has stored."""

import json
import re
from abc import abstractmethod
from typing import Any

from experiment import wait_for
from products.redis_sentinel import PORT
from wire import http, postgres, request, sql

from ..installed import MYSQLD_8_0
from ..programs import mysql
from ..programs.patroni import API_PORT, Patroni
from ..programs.redis_sentinel import RedisSentinel
from ..system import DataStore, Settings, lines
from .plan import Plan

MYSQL_COMMAND = (str(MYSQLD_8_0), "--defaults-file=/run/my.cnf")
MYSQL_CONFIG = """\
[mysqld]
user=root
datadir=/run/mysql
socket=/run/mysql.sock
tmpdir=/run
mysqlx=0
skip_name_resolve
innodb_redo_log_capacity=8M
innodb_buffer_pool_size=32M
gtid_mode=ON
enforce_gtid_consistency=ON
replica_parallel_workers=0
# MHA looks for the old names of the threads' states.
terminology_use_previous=BEFORE_8_0_26"""
# MHA 0.58 passes all three numbers of a version to a format for two, which is fatal since Perl 5.22.
MHA_FIX = r"""use MHA::NodeUtil;
*MHA::NodeUtil::parse_mysql_major_version = sub ($) { sprintf '%03d%03d', $_[0] =~ /(\d+)\.(\d+)/ };
1;
"""
# With this many keys, rdb-key-save-delay stretches a snapshot evenly.
REDIS_KEYS = 200


class Replicated(DataStore):
    """A master and two standbys, with a plan's settings."""

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        super().__init__({**self.defaults(), "nodes": 3, **plan.settings})
        self.timeout_s = 2

    def defaults(self) -> Settings:
        return {name: values[0] for name, values in self.CHOICES.items()}

    def configure(self) -> None:
        """Applies the settings that would slow down `set_up`. Every node has the initial value by now."""

    @abstractmethod
    def is_master(self, name: str) -> bool:
        """Returns whether a node takes writes."""

    def find_master(self) -> str | None:
        return next((name for name in self.nodes if name not in self.killed and self.is_master(name)), None)

    def write_background(self, count: int) -> object:
        """Sends writes of the size that the product table assumes. Returns a true value if they succeeded."""
        raise NotImplementedError

    def resync(self, log: str) -> str | None:
        """Returns how the standby's resync has ended, or `None` if that is unclear."""
        raise NotImplementedError


class PatroniLag(Replicated, Patroni):
    def defaults(self) -> Settings:
        checks = {name: self.plan.settings[f"haproxy_{name}"] for name in ("inter", "fall", "rise", "timeout_check")}
        labs = {"primary_start_timeout": 300, "maximum_lag_on_failover": 1048576, "on-marked-down": True}
        return super().defaults() | labs | {name.replace("_", " "): value for name, value in checks.items()}

    def holds(self, name: str, condition: str) -> bool:
        return bool(postgres(self.address(name), 5432, f"select array[{condition}]", rb"\{t\}"))

    def configure(self) -> None:
        for name, delay in zip(self.nodes, self.settings.get("recovery_min_apply_delay", ()), strict=False):
            if delay != "0s":
                self.delay(name, delay)
        if size := self.settings.get("wal_keep_size"):
            patch = json.dumps({"postgresql": {"use_slots": False, "parameters": {"wal_keep_size": size}}})
            wait_for("the new settings", lambda: http(self.address("A"), API_PORT, "PATCH /config", patch))
            done = f"current_setting('wal_keep_size') = '{size}' and not exists (select from pg_replication_slots)"
            streams = "count(*) = 2 from pg_stat_replication where state = 'streaming'"
            wait_for("the slots to be dropped", lambda: self.holds("A", f"{done} and (select {streams})"))

    def delay(self, name: str, delay: str) -> None:
        section = f"\npostgresql:\n  recovery_conf: {{recovery_min_apply_delay: {delay}}}\n"
        self.machines[name].write(
            "patroni.yml", self.files()[f"{name}.patroni.yml"].replace("\npostgresql:\n", section)
        )
        # The status is 202, so the result says nothing.
        http(self.address(name), API_PORT, "POST /reload")
        wait_for("the delay", lambda: self.holds(name, "current_setting('recovery_min_apply_delay') <> '0'"))

    def is_master(self, name: str) -> bool:
        return self.holds(name, "not pg_is_in_recovery()")

    def write_background(self, count: int) -> object:
        insert = f"insert into t select -1, repeat('x', 7500) from generate_series(1, {count})"
        return postgres(self.address("A"), 5432, insert, rb"INSERT 0 \d+\x00Z", timeout_s=10)

    def resync(self, log: str) -> str | None:
        if self.holds(self.plan.standby, "exists (select from pg_stat_wal_receiver where status = 'streaming')"):
            return "partial"
        return "needs_reinit" if "has already been removed" in log else None

    def apply(self, verb: str, names: list[str]) -> None:
        if verb in ("pause_apply", "resume_apply"):
            if not self.holds(names[0], f"pg_wal_replay_{verb.removesuffix('_apply')}()::text = ''"):
                raise RuntimeError(f"{verb} failed")
            return
        # Only a checkpoint removes WAL.
        if verb == "restart" and not sql(self.address("A"), 5432, "checkpoint; insert into t values (-1)"):
            raise RuntimeError("the checkpoint failed")
        super().apply(verb, names)


class Mha(Replicated):
    """MySQL with GTIDs, in which mode MHA needs no SSH. The client uses the node that isn't read-only."""

    VERSION = (str(MYSQLD_8_0), "--version")

    def defaults(self) -> Settings:
        return {"SOURCE_DELAY": [0, 0, 0]}

    def bystanders(self) -> list[str]:
        return ["manager"]

    def files(self) -> dict[str, str]:
        files = {f"{name}.my.cnf": lines(MYSQL_CONFIG, f"server_id={self.hosts()[name]}") for name in self.nodes}
        files["manager.VersionFix.pm"] = MHA_FIX
        files["manager.mha.cnf"] = lines(
            "[server default]\nuser=lab\nrepl_user=lab\nmanager_workdir=/run/mha",
            f"ping_interval={self.settings['ping_interval']}",
            *(f"[server{self.hosts()[name]}]\nhostname={self.address(name)}" for name in self.nodes),
        )
        return files

    def settle_s(self) -> float:
        return 30

    def launch(self, name: str) -> None:
        if name in self.nodes:
            self.machines[name].start(*MYSQL_COMMAND, f"--read-only={int(name != 'A')}")
        else:
            self.machines[name].start(
                "perl", "-I/run", "-MVersionFix", "/usr/bin/masterha_manager", "--conf=/run/mha.cnf"
            )

    def query(self, name: str, statement: str) -> list[Any] | None:
        return mysql.query(self.address(name), statement, timeout_s=self.timeout_s)

    def execute(self, name: str, *statements: str) -> None:
        """Runs statements as soon as the server is up."""
        wait_for(statements[0], lambda: mysql.query(self.address(name), *statements, "select 1"))

    def set_up(self) -> None:
        mysql.initialize(self, MYSQL_COMMAND)
        for name in self.nodes:
            self.launch(name)
        self.execute("A", "create database t", "create table t.t (n int primary key)", "insert into t.t values (0)")
        source = f"source_host = '{self.address('A')}', source_user = 'lab', source_auto_position = 1"
        for name in self.nodes[1:]:
            self.execute(name, f"change replication source to {source}", "start replica")

    def configure(self) -> None:
        for name, delay in zip(self.nodes[1:], self.settings["SOURCE_DELAY"][1:], strict=True):
            change = f"change replication source to source_delay = {delay}"
            self.execute(name, "stop replica sql_thread", change, "start replica sql_thread")
        self.launch("manager")
        status = self.machines["manager"].files / "run/mha/mha.master_status.health"
        wait_for("MHA's first check", lambda: status.exists() and "PING_OK" in status.read_text())

    def is_master(self, name: str) -> bool:
        return self.query(name, "select @@read_only") == [0]

    def request(self, number: int) -> str | None:
        master = self.find_master()
        return master if master and self.query(master, f"insert into t.t values ({number})") is not None else None

    def read(self) -> str | None:
        return self.find_master()

    def read_value(self, name: str) -> int | None:
        return max(self.query(name, "select n from t.t") or [], default=None)

    def stored(self, name: str) -> set[int]:
        return set(wait_for("the rows", lambda: self.query(name, "select n from t.t")))

    def apply(self, verb: str, names: list[str]) -> None:
        if verb in ("pause_apply", "resume_apply"):
            self.execute(names[0], f"{'stop' if verb == 'pause_apply' else 'start'} replica sql_thread")
        else:
            super().apply(verb, names)


class RedisLag(Replicated, RedisSentinel):
    def defaults(self) -> Settings:
        labs = {"sentinels": 3, "quorum": 2, "down-after-milliseconds": 30000, "failover-timeout": 180000}
        return super().defaults() | labs | {"min-replicas-max-lag": 10, "appendonly": "no"}

    def files(self) -> dict[str, str]:
        names = ("repl-backlog-size", "client-output-buffer-limit")
        limits = lines(*(f"{name} {self.settings[name]}" for name in names if name in self.settings))
        return {file: text + limits * file.endswith("redis.conf") for file, text in super().files().items()}

    def send(self, name: str, *commands: str) -> str:
        """Returns the replies, or an empty string after an error."""
        payload = "\r\n".join((*commands, "ECHO done", "")).encode()
        found = request(self.address(name), PORT, payload, rb"^.*\ndone\r\n")
        return found[0].decode() if found and b"-ERR" not in found[0] else ""

    def set_up(self) -> None:
        super().set_up()
        wait_for("the initial value", lambda: self.request(0))

    def configure(self) -> None:
        commands = ["CONFIG RESETSTAT"]
        if decision := self.settings.get("decision"):
            transfer_us = int(decision["sentinels"]["full_sync"]["transfer"].removesuffix("s")) * 1_000_000
            commands += [f"SET key{number} 0" for number in range(REDIS_KEYS)]
            commands += [f"CONFIG SET rdb-key-save-delay {transfer_us // REDIS_KEYS}"]
        wait_for("the new settings", lambda: self.send("A", *commands))

    def is_master(self, name: str) -> bool:
        return "role:master" in self.send(name, "INFO replication")

    def write_background(self, count: int) -> object:
        # Each takes 1024 bytes in the replication stream.
        return self.send("A", *["SET pad " + "x" * 994] * count)

    def resync(self, log: str) -> str | None:
        counts = {kind: int(count) for kind, count in re.findall(r"sync_(\w+):(\d+)", self.send("A", "INFO stats"))}
        if "master_link_status:up" in self.send(self.plan.standby, "INFO replication"):
            return "full" if counts["full"] else "partial" if counts["partial_ok"] else None
        return "loop" if counts["full"] > 2 and "output buffer limits" in log else None


SYSTEMS: dict[str, type[PatroniLag | Mha | RedisLag]] = {"patroni": PatroniLag, "mha": Mha, "redis-sentinel": RedisLag}
