"""Where the programs are installed."""

import sys
from pathlib import Path

import main

# Not in a home directory, because PostgreSQL's user has to read it.
PREFIX = Path("/opt/ha-lab-fidelity")
PYTHON = PREFIX / "python/bin/python"
PATRONI = PREFIX / "python/bin/patroni"
MYSQLD = PREFIX / "mysql-server/bin/mysqld"
MONGOD = PREFIX / "mongodb/bin/mongod"
KUBE_APISERVER = PREFIX / "kubernetes/bin/kube-apiserver"

DEBIAN = "etcd-server haproxy keepalived nginx postgresql-15 procps python3-venv redis-sentinel redis-server zookeeper"
COMMANDS = {
    PYTHON: f"/usr/bin/python3 -m venv {PREFIX}/python",
    PATRONI: f"{PYTHON} -m pip install 'patroni[etcd3]==4.1.5' psycopg2-binary pymongo pymysql",
    MYSQLD: f"micromamba create -y -p {PREFIX}/mysql-server -c conda-forge mysql-server=9.6",
    MONGOD: f"micromamba create -y -p {PREFIX}/mongodb -c conda-forge mongodb=8",
    KUBE_APISERVER: f"micromamba create -y -p {PREFIX}/kubernetes -c conda-forge kubernetes-server=1.34 etcd",
}


def check_machine(programs: tuple[Path, ...] = (PYTHON, PATRONI, MYSQLD, MONGOD), packages: str = DEBIAN) -> None:
    main.check_machine(packages.split())
    if missing := [COMMANDS[program] for program in programs if not program.exists()]:
        sys.exit("\n  ".join(["fidelity: programs are missing. Install them with:", *missing]))
