# Harmless things that happen shortly before the fault: one at level 2, and two at level 3.
- changes:
    - 0s: {machine: $bystander, en: Deployed a new version, zh: 发布新版本}
  events:
    - -3s: drain $bystander
    - -2s: stop $bystander
    - -1s: restart $bystander
    - 3s: ready $bystander
  why:
    en: That version worked, and the outage would have happened without it.
    zh: 这个版本没有问题，不发布也会发生这次故障。
- changes:
    - 0s: {machine: $bystander, en: Raised the database connection pool of all app servers to 40, zh: 把所有应用服务器的数据库连接池调到 40}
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
