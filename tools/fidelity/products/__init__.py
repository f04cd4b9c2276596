"""The systems that are measured, one module for each product."""

from . import etcd, haproxy, keepalived, nginx, patroni, redis_sentinel, stack, zookeeper

EXPERIMENTS = {
    experiment.name: experiment
    for experiment in (
        etcd.EXPERIMENT,
        zookeeper.EXPERIMENT,
        redis_sentinel.EXPERIMENT,
        patroni.EXPERIMENT,
        haproxy.EXPERIMENT,
        nginx.EXPERIMENT,
        keepalived.ALONE,
        keepalived.WITH_NGINX,
        stack.EXPERIMENT,
    )
}
