drill: 1
kind: stuck-virtual-ip
title:
  en: The virtual IP stays on a load balancer that no longer works
  zh: 虚拟 IP 没有漂移，仍留在已失效的负载均衡器上
levels: [2, 3]
systems: [shop]
set:
  - "ingress.keepalived.priorities=[150,100]"
  - 'ingress.keepalived.track_script={"weight":-20}'
events:
  - 0s: kill process on lb-1
place: lb-1
response: [restart lb-1]
prevention: [lower-priority, faster-script, more-retries, deep-checks]
clues: [lb-1 holds_address > 0, lb-1 running < 1]
hints:
  - en: No request reaches the app servers. Where do they end?
    zh: 没有请求到达应用服务器。它们停在了哪里？
  - en: Which load balancer has the virtual IP? Compare the priorities in their logs.
    zh: 虚拟 IP 在哪台负载均衡器上？比较它们日志里的优先级。
  - en: Restart or fence lb-1.
    zh: 重启或隔离 lb-1。
story:
  en: The load balancer process on lb-1 crashed, but keepalived kept running there and kept the virtual IP. Every connection was refused.
  zh: lb-1 上的负载均衡进程崩溃了，keepalived 却还在运行，继续持有虚拟 IP，所有连接都被拒绝。
defect:
  en: keepalived's check script lowered the priority only from 150 to 130, which is still above the backup's 100.
  zh: keepalived 的检测脚本只把优先级从 150 降到 130，仍高于备机的 100。
evidence:
  en: lb-1 still held the virtual IP although its process wasn't running, and lb-2 got no requests.
  zh: lb-1 的进程没有运行，却仍持有虚拟 IP，lb-2 收不到任何请求。
chapter: service
