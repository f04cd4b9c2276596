drill: 1
kind: slow-server
title: {en: "Slow server: one app server takes far too long", zh: 慢节点：一台应用服务器的处理时间过长}
levels: [1, 2]
systems: [shop]
vary:
  factor: [8x, 10x]
events:
  - 0s: slow $app $factor
place: $app
response: [drain $app]
prevention:
  - outlier-ejection
  - faster-failover
  - {en: Cache items for longer, zh: 延长缓存时间, set: [cache.ttl=5m]}
clues: [$app busy > 90, $app failed_calls < 3, $bystander busy < 70]
hints:
  - {en: Compare the app servers., zh: 比较各台应用服务器。}
story: {en: $app became very slow., zh: $app 变得很慢。}
evidence: {en: "Only $app was busy, and its calls succeeded.", zh: 只有 $app 很忙，而它的对外调用都正常。}
chapter: service
