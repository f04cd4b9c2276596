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
