# Harmless things that happen shortly before the fault: one at level 2, and two at level 3.
- changes:
    - 0s: {machine: $bystander, en: Deployed a new version, zh: 发布新版本}
  events:
    - -3s: drain $bystander
    - -2s: stop $bystander
    - -1s: restart $bystander
    - 3s: ready $bystander
- changes:
    - 0s: {machine: $bystander, en: Raised the database connection pool of all app servers to 40, zh: 把所有应用服务器的数据库连接池调到 40}
  events:
    - 0s: set app.connections=40
- changes:
    - 0s: {machine: $balancer, en: Turned on slow start for backends, zh: 为后端开启慢启动}
  events:
    - 0s: set load_balancers.slow_start=2s
