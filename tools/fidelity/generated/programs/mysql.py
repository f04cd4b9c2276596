"""MySQL Group Replication in single-primary mode."""

import shutil
from typing import Any, ClassVar

import pymysql

from experiment import wait_for

from ..installed import MYSQLD
from ..system import FAULTS, Group, Settings, System, lines

COMMAND = (str(MYSQLD), "--defaults-file=/run/my.cnf")
SET_UP_S = 60
ACCOUNT = "set sql_log_bin = 0;\ncreate user lab;\ngrant all on *.* to lab;\n"
CONFIG = """\
[mysqld]
user=root
datadir=/run/mysql
socket=/run/mysql.sock
tmpdir=/run
mysqlx=0
skip_name_resolve
max_connections=2000
log_error_verbosity=3
innodb_redo_log_capacity=8M
innodb_buffer_pool_size=32M
gtid_mode=ON
enforce_gtid_consistency=ON
plugin_load_add=group_replication.so
loose_group_replication_group_name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa
loose_group_replication_communication_stack=XCOM
loose_group_replication_ip_allowlist=192.0.2.0/24
loose_group_replication_recovery_get_public_key=ON"""


def uuid(host: int) -> str:
    """Returns a server's UUID. Among members of equal weight, the lowest is elected."""
    return f"00000000-0000-0000-0000-{host:012}"


def query(host: str, *statements: str, timeout_s: float = SET_UP_S) -> list[Any] | None:
    """Returns the first column of the last statement's rows, or `None` after an error."""
    timeouts: dict[str, Any] = {"connect_timeout": timeout_s, "read_timeout": timeout_s}
    try:
        with pymysql.connect(host=host, user="lab", autocommit=True, ssl_disabled=True, **timeouts) as session:
            cursor = session.cursor()
            for statement in statements:
                cursor.execute(statement)
            return [row[0] for row in cursor.fetchall()]
    except pymysql.Error:
        return None


def initialize(system: System, command: tuple[str, ...]) -> None:
    """Gives every node an empty data directory with the account `lab`, and its own UUID."""
    first = system.machines["A"]
    first.read(*command, "--initialize-insecure", f"--init-file={first.write('account.sql', ACCOUNT)}")
    for name in system.nodes:
        if name != "A":
            shutil.copytree(first.files / "run/mysql", system.machines[name].files / "run/mysql")
        system.machines[name].write("mysql/auto.cnf", f"[auto]\nserver-uuid={uuid(system.hosts()[name])}\n")


class GroupReplication(Group):
    CHOICES: ClassVar = {"nodes": (3, 3, 4), "group_replication_member_expel_timeout": (0, 5, 5, 18)}
    VERSION = (str(MYSQLD), "--version")
    VERBS = (*FAULTS, "stop", "switchover to")
    WEIGHT = 3

    def table(self) -> Settings:
        return self.settings

    def files(self) -> dict[str, str]:
        return {
            f"{name}.my.cnf": lines(
                CONFIG,
                f"server_id={host}\nreport_host={self.address(name)}",
                f"loose_group_replication_local_address={self.address(name)}:33061",
                "loose_group_replication_group_seeds=" + ",".join(f"{self.address(seed)}:33061" for seed in self.nodes),
                *(f"loose_{key}={value}" for key, value in self.settings.items() if key != "nodes"),
            )
            for name, host in self.hosts().items()
        }

    def settle_s(self) -> float:
        return float(self.settings["group_replication_member_expel_timeout"] + 25)

    def launch(self, name: str) -> None:
        self.machines[name].start(*COMMAND, "--super-read-only")

    def query(self, name: str, *statements: str, timeout_s: float = SET_UP_S) -> list[Any] | None:
        return query(self.address(name), *statements, timeout_s=timeout_s)

    def set_up(self) -> None:
        initialize(self, COMMAND)
        for name in self.nodes:
            self.join(name)
        tables = ("create database if not exists t", "create table t.t (n int primary key)", "select 1")
        wait_for("a table", lambda: self.query("A", *tables))

    def join(self, name: str) -> None:
        self.machines[name].start(*COMMAND, "--loose-group-replication-start-on-boot=off")
        statements = (
            "change replication source to source_user = 'lab' for channel 'group_replication_recovery'",
            f"set global group_replication_bootstrap_group = {int(name == 'A')}",
            "start group_replication",
            "set global group_replication_bootstrap_group = 0",
            "select 1",
        )
        wait_for(name, lambda: self.query(name, *statements))
        online = "select member_host from performance_schema.replication_group_members where member_state = 'ONLINE'"
        wait_for(f"{name} to be online", lambda: self.address(name) in (self.query("A", online) or []))

    def write(self, name: str, number: int) -> object:
        return self.query(name, f"insert into t.t values ({number})", timeout_s=self.timeout_s) is not None

    def read_from(self, name: str) -> object:
        # Every member answers, but the lab's clients read from the primary.
        return self.query(name, "select n from t.t where not @@super_read_only limit 1", timeout_s=self.timeout_s)

    def stored(self, name: str) -> set[int]:
        return set(wait_for("the rows", lambda: self.query(name, "select n from t.t")))

    def apply(self, verb: str, names: list[str]) -> None:
        if verb == "switchover":
            self.query(names[0], f"select group_replication_set_as_primary('{uuid(self.hosts()[names[0]])}')")
        else:
            super().apply(verb, names)
