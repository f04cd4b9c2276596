"""Three ZooKeeper servers. The leader fails, and the client opens a session and writes at the other two in turn."""

import itertools
import struct

from experiment import Cluster, Experiment, wait_for
from network import Machine, Network
from wire import request

PORT = 2181
# The options shorten the JVM's start.
JAVA = (
    "java",
    "-Xmx64m",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-XX:-UsePerfData",
    "-Dzookeeper.jmx.log4j.disable=true",
)
SERVER = ("-cp", "/usr/share/java/zookeeper.jar", "org.apache.zookeeper.server.quorum.QuorumPeerMain")

CONNECT = struct.pack("!iqiqi16s?", 0, 0, 20_000, 0, 16, b"", False)
SET_ROOT = struct.pack("!iii1si1si", 1, 5, 1, b"/", 1, b"v", -1)
# The response to CONNECT, and then a header with the request number 1 and no error.
SUCCESS = rb"^.{41}.{4}\x00{3}\x01.{8}\x00{4}"


def write(server: Machine, port: int = PORT) -> object:
    return request(
        server.address, port, b"".join(struct.pack("!i", len(each)) + each for each in (CONNECT, SET_ROOT)), SUCCESS
    )


def start(network: Network) -> Cluster:
    servers = [network.add(host) for host in (1, 2, 3)]
    for number, server in enumerate(servers, 1):
        (server.files / "run/myid").write_text(str(number))
        server.start(*JAVA, *SERVER, server.install("zookeeper/zoo.cfg"))
    wait_for("all servers", lambda: all(map(write, servers)))
    leader = wait_for(
        "a leader",
        lambda: next((each for each in servers if request(each.address, PORT, b"srvr", b"Mode: leader")), None),
    )
    followers = itertools.cycle([server for server in servers if server is not leader])
    return Cluster(leader, lambda: write(next(followers)))


EXPERIMENT = Experiment("zookeeper", ("zookeeper",), ("zookeeper",), start, period_s=2)
