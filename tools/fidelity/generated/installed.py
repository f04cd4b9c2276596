"""Where the programs are installed."""

import sys
from pathlib import Path

import main

# Not in a home directory, because PostgreSQL's user has to read it.
PREFIX = Path("/opt/ha-lab-fidelity")
PYTHON = PREFIX / "python/bin/python"
PATRONI = PREFIX / "python/bin/patroni"
MYSQLD = PREFIX / "mysql-server/bin/mysqld"
# MHA uses statements that MySQL 8.4 has removed.
MYSQLD_8_0 = PREFIX / "mysql-8.0/bin/mysqld"
MONGOD = PREFIX / "mongodb/bin/mongod"
# Debian 12's ZooKeeper 3.8.0 can stall after an election (ZOOKEEPER-4685). Debian 13's runs with the same libraries.
ZOOKEEPER = PREFIX / "zookeeper/usr/share/java/zookeeper-3.9.3.jar"
KUBE_APISERVER = PREFIX / "kubernetes/bin/kube-apiserver"

DEBIAN = (
    "etcd-client etcd-server haproxy keepalived nginx postgresql-15 procps python3-venv redis-sentinel redis-server"
    " zookeeper"
)
LAG_DEBIAN = "etcd-server haproxy mha4mysql-manager postgresql-15 python3-venv redis-sentinel redis-server"
LAG_PROGRAMS = (PYTHON, PATRONI, MYSQLD_8_0)
COMMANDS = {
    PYTHON: f"/usr/bin/python3 -m venv {PREFIX}/python",
    PATRONI: f"{PYTHON} -m pip install 'patroni[etcd3]==4.1.5' kazoo psycopg2-binary pymongo pymysql",
    MYSQLD: f"micromamba create -y -p {PREFIX}/mysql-server -c conda-forge mysql-server=9.6",
    MYSQLD_8_0: f"micromamba create -y -p {PREFIX}/mysql-8.0 -c conda-forge mysql-server=8.0",
    MONGOD: f"micromamba create -y -p {PREFIX}/mongodb -c conda-forge mongodb=8",
    ZOOKEEPER: f"dpkg -x libzookeeper-java_3.9.3-*.deb {PREFIX}/zookeeper  # download that package of Debian 13 first",
    KUBE_APISERVER: f"micromamba create -y -p {PREFIX}/kubernetes -c conda-forge kubernetes-server=1.34 etcd",
}
OWN_PROGRAMS = {
    "kubernetes-lock": KUBE_APISERVER,
    "mongodb": MONGOD,
    "mysql-group-replication": MYSQLD,
    "zookeeper": ZOOKEEPER,
    "zookeeper-lock": ZOOKEEPER,
}


def needed_by(arguments: list[str]) -> tuple[Path, ...]:
    """Returns the programs for the products that a command line names, or all programs if it names none."""
    products = [argument.partition("/")[0] for argument in arguments if argument[:1].isalpha()] or list(OWN_PROGRAMS)
    return (PYTHON, PATRONI, *dict.fromkeys(OWN_PROGRAMS[name] for name in products if name in OWN_PROGRAMS))


def check_machine(programs: tuple[Path, ...], packages: str = DEBIAN) -> None:
    main.check_machine(packages.split())
    if missing := [COMMANDS[program] for program in programs if not program.exists()]:
        sys.exit("\n  ".join(["fidelity: programs are missing. Install them with:", *missing]))
