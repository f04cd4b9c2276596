drill: 1
kind: isolated-master
title:
  en: "Isolated master: it is cut off from its standby and most app servers, but still takes writes"
  zh: 主节点被隔断：与备节点和多数应用服务器失联，却仍在接受写入
levels: [3]
systems: [two-zones]
vary:
  near far1 far2 far3: [app-1 app-2 app-3 app-4, app-2 app-3 app-4 app-1, app-3 app-4 app-1 app-2, app-4 app-1 app-2 app-3]
set:
  - clients.read=95%
  - "database.decision={operator: {reaction_lo: 1h, reaction_hi: 1h}}"
monitored_from: lb-1
events:
  - 0s: cut $primary lb-1
  - 0s: cut $primary $standby
  - 0s: cut $primary $far1
  - 0s: cut $primary $far2
  - 0s: cut $primary $far3
place: $primary
response: [fence $primary, promote $standby]
prevention: [fence-and-promote, faster-failover, supervisor, deep-checks]
clues: [$primary reporting < 1, $near failed_calls < 3, $far1 failed_calls > 40, $far2 failed_calls > 40]
hints:
  - en: A master that sends no metrics may be dead, or only unreachable. Do any app servers still get answers from it?
    zh: 不再上报数据的主节点可能已宕机，也可能只是联系不上。还有应用服务器能得到它的响应吗？
  - en: "$near still reaches $primary. What would happen to its writes after a promotion?"
    zh: "$near 仍能访问 $primary。提升备节点之后，它的写入会怎样？"
  - en: Fence $primary, so that it takes no more writes. Then promote $standby.
    zh: 先隔离 $primary，让它不再接受写入，再提升 $standby。
story:
  en: A network fault cut $primary off from the monitoring, from $standby, and from every app server but $near. It kept taking the writes of $near, which $standby never got.
  zh: 网络故障使 $primary 与监控、$standby 以及除 $near 之外的应用服务器失联。它继续接受 $near 的写入，而 $standby 收不到这些写入。
defect:
  en: Only an operator could fail over, and the master had no lease that would have stopped it.
  zh: 故障转移只能由人工执行，主节点也没有租约，失联后不会自行停止写入。
evidence:
  en: "$primary stopped reporting, and the queries of three app servers failed. Those of $near succeeded, so it was alive."
  zh: "$primary 不再上报数据，三台应用服务器的查询失败。$near 的查询却是成功的，说明它还活着。"
chapter: 2-master-and-standbys
