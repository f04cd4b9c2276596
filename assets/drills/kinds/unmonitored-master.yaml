drill: 1
kind: unmonitored-master
title:
  en: "Healthy but unmonitored master: only the monitoring and one app server can't reach it"
  zh: 主节点正常：只有监控和一台应用服务器连不上它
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
  - 0s: cut $primary $near
place: [$near, $primary]
response: [drain $near]
prevention: [outlier-ejection, faster-failover, supervisor, faster-checks]
clues: [$primary reporting < 1, $near failed_calls > 40, $far1 failed_calls < 3, $far2 failed_calls < 3]
hints:
  - en: A master that sends no metrics may be dead, or only unreachable. Do any app servers still get answers from it?
    zh: 不再上报数据的主节点可能已宕机，也可能只是联系不上。还有应用服务器能得到它的响应吗？
  - en: Compare the app servers' outgoing calls. Has $standby lost its master?
    zh: 比较各应用服务器的对外调用。$standby 与主节点失联了吗？
  - en: Leave the master alone, and drain $near.
    zh: 不要动主节点，排空 $near。
story:
  en: A network fault cut $primary off from the monitoring and from $near. It kept serving the other app servers, and replicating to $standby.
  zh: 网络故障使 $primary 与监控和 $near 失联。它仍在为其他应用服务器提供服务，向 $standby 的复制也正常。
defect:
  en: The load balancers kept a backend whose requests failed, as long as it passed their health checks.
  zh: 只要后端能通过健康检查，即使请求一直失败，负载均衡器也不会摘除它。
evidence:
  en: "$primary stopped reporting, but only the queries of $near failed. The other app servers still got their answers."
  zh: "$primary 不再上报数据，但只有 $near 的查询失败，其他应用服务器仍能得到响应。"
chapter: 2-master-and-standbys
