# The changes to the design that a kind can list under `prevention`. The times of events count from the fault.
deep-checks:
  en: Let health checks run a real request on the app server
  zh: 让健康检查在应用服务器上执行一次真实请求
  set: [load_balancers.check.deep=true]
faster-checks:
  en: Take a backend out after one failed health check instead of three
  zh: 健康检查失败一次就摘除后端，不再等三次
  set: [load_balancers.check.fall=1]
outlier-ejection:
  en: Let the load balancers eject a backend whose requests keep failing
  zh: 让负载均衡器摘除请求连续失败的后端
  set: ["load_balancers.ejection={failures: 3, base: 30s}"]
longer-queues:
  en: Make the app servers' queues five times as long
  zh: 把应用服务器的队列加长到五倍
  set: [app.queue=500]
one-more-server:
  en: Run one more app server
  zh: 多部署一台应用服务器
  events: [-20s: set app.nodes=4]
autoscaling:
  en: Scale out to eight app servers within 20 s when the load rises
  zh: 负载升高后，20 秒内自动扩容到八台应用服务器
  events: [20s: set app.nodes=8]
more-retries:
  en: Let clients try each request up to five times
  zh: 让客户端每个请求最多尝试五次
  set: [clients.attempts=5]
retry-budget:
  en: Limit the clients' retries to 10% of their requests
  zh: 把客户端的重试量限制在请求量的 10% 以内
  set: [clients.retry_budget=10%]
dependency-breaker:
  en: Put a short timeout and a circuit breaker on the calls to the recommender
  zh: 给推荐服务的调用加上短超时和熔断器
  set: [dependency.timeout=200ms, dependency.circuit_breaker=true]
coalescing:
  en: Let concurrent cache misses for one item share one query
  zh: 同一条数据的并发缓存未命中只查一次数据库（请求合并）
  set: [cache.coalesce=true]
supervisor:
  en: Let systemd restart crashed processes
  zh: 用 systemd 自动重启崩溃的进程
  set: [supervisor=systemd]
faster-failover:
  en: Send database heartbeats twice as often, to fail over sooner
  zh: 数据库心跳频率加倍，更快触发故障转移
  set: [database.detection.heartbeat=500ms]
write-probe:
  en: Test the master with real writes, and fence it if they fail for 10 s
  zh: 用真实写入探测主节点，连续 10 秒失败就隔离它，触发故障转移
  events: [10s: power_loss master]
disk-cleanup:
  en: Watch the disk space, and delete old logs automatically
  zh: 监控磁盘空间，自动清理旧日志
  events: [5s: disk_free master]
majority:
  en: Add a witness, and promote a standby only with a majority
  zh: 增加见证节点，获得多数票才能提升备节点
  set: [database.decision=majority]
lower-priority:
  en: Lower keepalived's priority by 60 when its check script fails
  zh: 检测脚本失败时，把 keepalived 的优先级降低 60
  set: [ingress.keepalived.track_script.weight=-60]
short-ttl:
  en: Lower the DNS TTL to 5 s
  zh: 把 DNS 的 TTL 降到 5 秒
  set: [dns.ttl=5s]
dns-failover:
  en: Let DNS check the zones' health, with a TTL of 5 s
  zh: 让 DNS 检查各可用区的健康状况，TTL 设为 5 秒
  set: [dns.ttl=5s, dns.check=on]
longer-cache-ttl:
  en: Keep items in the cache for an hour instead of ten minutes
  zh: 把缓存的过期时间从十分钟延长到一小时
  set: [cache.ttl=1h]
more-connections:
  en: Give each app server 60 workers and database connections
  zh: 把每台应用服务器的线程数和数据库连接数都增加到 60
  set: [app.workers=60, app.connections=60]
longer-dependency-timeout:
  en: Give the calls to the recommender twice as long before they time out
  zh: 把推荐服务调用的超时时间加倍
  set: [dependency.timeout=3s]
dependency-retries:
  en: Retry the calls to the recommender that time out
  zh: 推荐服务的调用超时后自动重试
  set: [dependency.attempts=2]
shorter-client-timeout:
  en: Let clients time out and retry after 1.5 s instead of 2 s
  zh: 把客户端超时重试的时间从 2 秒缩短到 1.5 秒
  set: [clients.timeout=1.5s]
semi-sync:
  en: Acknowledge a write only when a standby has it too
  zh: 备节点也收到写入后才确认（半同步复制）
  set: [database.replication.mode=semi_sync]
slower-failover:
  en: Send database heartbeats half as often, to fail over later
  zh: 数据库心跳频率减半，推迟故障转移
  set: [database.detection.heartbeat=2s]
faster-script:
  en: Run keepalived's check script every 500 ms
  zh: 每 500 毫秒运行一次 keepalived 的检测脚本
  set: [ingress.keepalived.track_script.interval=500ms]
automatic-failover:
  en: Fail over automatically, by a majority with a witness and with a lease
  zh: 增加见证节点，按多数派自动故障转移，并用租约隔离旧主节点
  set: [database.decision=majority, database.fencing.lease=on]
fence-and-promote:
  en: Fence the master automatically if most queries fail for 10 s, and promote its standby
  zh: 多数查询连续失败 10 秒，就自动隔离主节点并提升备节点
  events: [10s: power_loss master, 11s: promote standby]
shed-later:
  en: Shed only the requests that have waited for 500 ms
  zh: 只丢弃排队超过 500 毫秒的请求
  events: [1s: set app.shed_after=500ms]
no-shedding:
  en: Never shed load, so that every request gets its turn
  zh: 从不丢弃请求，让每个请求都能排到
  events: [1s: set app.shed_after=off]
optional-dependency:
  en: Serve the page without recommendations if their call fails
  zh: 推荐服务调用失败时，返回不含推荐的页面
  set: [app.fallbacks.skip_dependency=true]
proxy-checks:
  en: Let the load balancer check the health of each pod itself
  zh: 让负载均衡器自己检查每个 Pod 的健康状况
  set: [load_balancers.check=on]
app-readiness:
  en: Let the readiness probe request a page, instead of only opening the port
  zh: 让就绪探针请求一个页面，而不是只检查端口
  set: [app.readinessProbe.dependsOn=app]
faster-readiness:
  en: Run the readiness probe every second
  zh: 每秒执行一次就绪探针
  set: [app.readinessProbe.periodSeconds=1]
longer-pre-stop:
  en: Let pods wait for 15 s before they stop
  zh: 让 Pod 在停止前等待 15 秒
  set: [app.preStop=15s]
disruption-budget:
  en: Add a disruption budget that keeps all but one pod available
  zh: 增加中断预算，最多只允许一个 Pod 不可用
  set: ["app.podDisruptionBudget={maxUnavailable: 1}"]
