drill: 1
kind: zone-loss
title:
  en: "Zone outage: DNS still sends clients to a zone that is down"
  zh: 可用区故障：DNS 仍把客户端引向已宕机的可用区
levels: [2, 3]
systems: [two-zones]
vary:
  lost left balancer_there app_there: [east west lb-1 app-1, west east lb-2 app-3]
set: [dns.ttl=25s, dns.check=off]
events:
  - 0s: fail $lost
place: $lost
response: [move_traffic $left]
prevention: [dns-failover, short-ttl, faster-failover, more-retries]
clues: [$balancer_there reporting < 1, $app_there reporting < 1]
hints:
  - en: Several machines have stopped reporting. What do they have in common?
    zh: 好几台机器都不再上报数据。它们有什么共同点？
  - en: Compare the errors of the two client groups.
    zh: 比较两组客户端的错误率。
  - en: Move the traffic to $left. Clients follow only when their cached DNS answer expires.
    zh: 把流量切到 $left。客户端要等缓存的 DNS 记录过期后才会跟过去。
story:
  en: The zone $lost lost power. Its clients kept sending requests there, and even after a change to DNS they used their cached answer for up to 25 s.
  zh: 可用区 $lost 断电。它的客户端仍把请求发往那里；即使修改了 DNS，缓存的记录也还会再用最多 25 秒。
defect:
  en: DNS didn't check the zones' health, and clients cached its answers.
  zh: DNS 不检查可用区的健康状况，客户端又会缓存解析结果。
evidence:
  en: All machines in $lost stopped reporting in the same second, and only that zone's clients kept failing.
  zh: "$lost 的所有机器在同一秒停止上报，只有该可用区的客户端持续失败。"
chapter: zones
