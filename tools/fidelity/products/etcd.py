"""Three etcd members. The leader fails, and the client writes to the other two in turn."""

import itertools

from experiment import Cluster, Experiment, stagger, wait_for
from network import Machine, Network
from wire import http

PORT = 2379


def start_member(machine: Machine, config: str) -> Machine:
    machine.start("etcd", "--config-file", machine.install(config))
    return machine


def put(member: Machine) -> object:
    return http(member.address, PORT, "POST /v3/kv/put", '{"key":"aw==","value":"dg=="}')


def is_leader(member: Machine) -> bool:
    return bool(http(member.address, PORT, "POST /v3/maintenance/status", "{}", rb'"member_id":"(\d+)".*"leader":"\1"'))


def start(network: Network) -> Cluster:
    members = []
    for host in (1, 2, 3):
        members.append(start_member(network.add(host), f"etcd/etcd-{host}.yml"))
        stagger(0.15)
    wait_for("all members", lambda: all(map(put, members)))
    leader = wait_for("a leader", lambda: next(filter(is_leader, members), None))
    followers = itertools.cycle([member for member in members if member is not leader])
    return Cluster(leader, lambda: put(next(followers)))


EXPERIMENT = Experiment("etcd", ("etcd-server",), ("etcd",), start, period_s=3)
