"""Machines on a private network. Each has its own network, process, mount and IPC namespaces, and files in memory."""

import contextlib
import ctypes
import itertools
import os
import pwd
import signal
import subprocess
from pathlib import Path
from typing import IO

ROOT = Path(__file__).resolve().parents[2]
CONFIGS = ROOT / "tests/measured/configs"
PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
CLONE_NEWNET = 0x4000_0000

# A machine's processes are stopped first, so that none reacts to the others: keepalived's child would resign.
KILL = (signal.SIGSTOP, signal.SIGKILL)
SIGNALS = {
    "service": (signal.SIGKILL,),
    "freeze": (signal.SIGSTOP,),
    "thaw": (signal.SIGCONT,),
    "stop": (signal.SIGTERM,),
}

# A machine's first process. It reaps orphans, and exits when its input closes, however this program ends.
# The kernel then kills the machine's other processes and frees its namespaces.
INIT = """
for folder in /run /dev/shm /var/lib /var/log; do mount -t tmpfs tmpfs $folder || exit; done
echo ready
exec env --ignore-signal=CHLD cat
"""


def address(host: int) -> str:
    """Returns the address of a host number, as in the configuration files."""
    return f"192.0.2.{host}"


def mac(host: int) -> str:
    return f"02:00:00:00:01:{host:02x}"


def ip(*commands: str, prefix: tuple[str, ...] = ()) -> None:
    subprocess.run([*prefix, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


class Machine:
    """A machine whose `eth0` is connected to the bridge."""

    def __init__(self, host: int, log: IO[bytes]) -> None:
        self.address, self.mac, self.port, self.log = address(host), mac(host), f"port{host}", log
        self.programs: list[subprocess.Popen[bytes]] = []
        unshare = ["unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child", "sh", "-c", INIT]
        self.holder = subprocess.Popen(unshare, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if not self.holder.stdout or not self.holder.stdout.readline():
            raise RuntimeError("can't create a machine's namespaces")
        self.namespace = Path(f"/proc/{self.holder.pid}/ns/pid_for_children").readlink()
        self.init = next(iter(self.processes()))
        self.files = Path(f"/proc/{self.init}/root")
        self.enter = ("nsenter", f"--target={self.init}", "--net", "--ipc", "--pid", "--mount")
        ip(
            f"link add {self.port} type veth peer name eth0 address {self.mac} netns {self.init}",
            f"link set {self.port} master bridge0 up",
        )
        ip(f"address add {self.address}/24 dev eth0", "link set eth0 up", "link set lo up", prefix=self.enter)

    def install(self, config: str) -> str:
        """Copies one of the project's configuration files to the machine unchanged, and returns its path there."""
        return self.write(Path(config).name, (CONFIGS / config).read_text())

    def write(self, name: str, text: str) -> str:
        """Writes a file on the machine, and returns its path there."""
        (self.files / "run" / name).write_text(text)
        (self.files / "run" / name).chmod(0o644)
        return f"/run/{name}"

    def start(self, *command: str, user: str = "root") -> None:
        account = pwd.getpwnam(user)
        enter = [*self.enter, f"--setuid={account.pw_uid}", f"--setgid={account.pw_gid}"]
        environment = {"PATH": PATH, "HOME": "/run", "LC_ALL": "C.UTF-8"}
        self.programs.append(subprocess.Popen([*enter, *command], stdout=self.log, stderr=self.log, env=environment))

    def read(self, *command: str) -> str:
        return subprocess.run([*self.enter, *command], capture_output=True, text=True, check=True).stdout

    def processes(self) -> dict[int, tuple[str, int]]:
        """Returns the name and the parent of each process in the machine, by its ID."""
        found = {}
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (process / "ns/pid").readlink() == self.namespace:
                    name, _, rest = (process / "stat").read_text().partition("(")[2].rpartition(")")
                    found[int(process.name)] = (name, int(rest.split()[1]))
        return found

    def inject(self, fault: str, service: str) -> None:
        """Injects a fault of `halab failover --fault`. The fault `service` kills the processes with this name."""
        started = [program.pid for program in self.programs]
        victims = [
            pid
            for pid, (name, parent) in self.processes().items()
            if {"service": name == service, "stop": parent in started}.get(fault, pid != self.init)
        ]
        if not victims:
            raise RuntimeError(f"the fault {fault} finds no process")
        if fault == "machine":
            ip(f"link set {self.port} nomaster")
        for number, pid in itertools.product(SIGNALS.get(fault, KILL), victims):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        if fault != "freeze":
            self.wake_parents()

    def wake_parents(self) -> None:
        for program in self.programs:
            # nsenter stops itself when its child is frozen, and has to reap it.
            program.send_signal(signal.SIGCONT)

    def close(self) -> None:
        self.wake_parents()
        self.holder.communicate()
        for program in self.programs:
            program.wait()


class Network:
    """Moves this process into a new, isolated network namespace, where it is the switch and the client."""

    def __init__(self, log: IO[bytes]) -> None:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), "can't create a network namespace")
        self.log = log
        self.machines: list[Machine] = []
        # Without its own MAC address, a bridge borrows that of a port, and changes it when the port is removed.
        ip("link add bridge0 address 02:00:00:00:00:01 up type bridge", f"address add {address(200)}/24 dev bridge0")

    def add(self, host: int) -> Machine:
        self.machines.append(Machine(host, self.log))
        return self.machines[-1]

    def add_all(self, hosts: list[int]) -> list[Machine]:
        """Adds machines with fixed ARP entries for each other, so that a dead one stays silent, as behind a router."""
        entries = [f"neighbour add {address(host)} lladdr {mac(host)} dev" for host in hosts]
        machines = [self.add(host) for host in hosts]
        ip(*(f"{entry} bridge0" for entry in entries))
        for machine in machines:
            ip(*(f"{entry} eth0" for entry in entries), prefix=machine.enter)
        return machines

    def close(self) -> None:
        for machine in self.machines:
            machine.close()
