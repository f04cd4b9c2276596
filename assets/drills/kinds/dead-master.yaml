drill: 1
kind: dead-master
title:
  en: "Dead master: its machine has died, and nothing fails over"
  zh: 主节点宕机：机器已死，又没有自动故障转移
levels: [3]
systems: [two-zones]
vary:
  near far1 far2 far3: [app-1 app-2 app-3 app-4, app-2 app-3 app-4 app-1, app-3 app-4 app-1 app-2, app-4 app-1 app-2 app-3]
set:
  - clients.read=95%
  - "database.decision={operator: {reaction_lo: 1h, reaction_hi: 1h}}"
events:
  - 0s: kill $primary
place: $primary
response: [fence $primary, promote $standby]
prevention: [automatic-failover, faster-failover, supervisor, deep-checks]
clues: [$primary reporting < 1, $near failed_calls > 40, $far1 failed_calls > 40, $far2 failed_calls > 40, $far3 failed_calls > 40]
hints:
  - en: A master that sends no metrics may be dead, or only unreachable. Do any app servers still get answers from it?
    zh: 不再上报数据的主节点可能已宕机，也可能只是联系不上。还有应用服务器能得到它的响应吗？
  - en: Compare the app servers' outgoing calls, and read the log of $standby.
    zh: 比较各应用服务器的对外调用，再看看 $standby 的日志。
  - en: Fence $primary, because you can't be sure that it is dead. Then promote $standby.
    zh: 你无法确定 $primary 已宕机，所以先隔离它，再提升 $standby。
story:
  en: The machine of the master, $primary, died. $standby noticed, but waited for an operator.
  zh: 主节点 $primary 所在的机器宕机。$standby 发现了，但只能等待人工处理。
defect:
  en: Only an operator could fail over.
  zh: 故障转移只能由人工执行。
evidence:
  en: "$primary stopped reporting, and the queries of every app server failed."
  zh: "$primary 不再上报数据，每台应用服务器的查询都失败。"
chapter: 2-master-and-standbys
