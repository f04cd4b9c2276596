# The distractions of a system on Kubernetes.
- changes:
    - 0s: {machine: deployment, en: Raised the database connection pool of all pods to 40, zh: 把所有 Pod 的数据库连接池调到 40}
  events:
    - 0s: set app.connections=40
  why:
    en: The outage would have happened with the old pool too.
    zh: 即使不改连接池，也会发生这次故障。
- changes:
    - 0s: {machine: $balancer, en: Turned on slow start for backends, zh: 为后端开启慢启动}
  events:
    - 0s: set load_balancers.slow_start=2s
  why:
    en: It only affects a backend's first two seconds, and the outage would have happened without it.
    zh: 它只影响后端上线后的前两秒，不开启也会发生这次故障。
