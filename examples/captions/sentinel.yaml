# The basic setup with three boxes from Redis's manual of Sentinel.
title: {en: Redis Sentinel on three boxes, zh: 三台机器上的 Redis 哨兵}
database:
  product: redis-sentinel
  nodes: [M1, R2, R3]
  sentinels: [S1, S2, S3]
  quorum: 2
  down-after-milliseconds: 5000
clients: [C1]
view: {plain: true, speed: 1x}
until: 24s
events:
  - 0s: say "Each of three boxes runs Redis and a Sentinel. M1 is the master." "三台机器各运行一个 Redis 和一个哨兵，M1 是主节点。"
  - 8s: kill M1 S1
  - 8s: say "The first box fails: M1 and S1 are gone." "第一台机器宕机，M1 和 S1 同时下线。"
  - 8s: highlight M1 S1
  - 10s: say "S2 and S3 wait 5 s for M1. Together they reach the quorum of 2." "S2 和 S3 等待 M1 响应 5 秒，两票正好达到 quorum。"
  - 10s: highlight S2 S3
  - 17s: say "They have promoted a replica, and the client can write again." "它们已把一个从节点提升为主节点，客户端恢复写入。"
  - 17s: highlight master
