drill: 1
kind: full-disk
title:
  en: "Full disk: the database can't write"
  zh: 磁盘写满：数据库无法写入
levels: [1, 2]
systems: [shop, two-zones]
events:
  - 0s: disk_full $primary
place: $primary
response: [free_disk $primary]
prevention: [disk-cleanup, faster-failover, supervisor, semi-sync]
clues: [$primary disk_errors > 0, $primary errors > 10]
hints:
  - en: All app servers fail about the same share of requests. What do they have in common?
    zh: 各台应用服务器的错误率差不多。它们共同依赖什么？
  - en: One request in five is a write. Read the master's log.
    zh: 五个请求里有一个是写请求。看看主节点的日志。
  - en: Free disk space on $primary.
    zh: 清理 $primary 的磁盘空间。
story:
  en: The disk of $primary filled up, and every write failed. Reads and heartbeats still worked, so nothing triggered a failover.
  zh: "$primary 的磁盘写满，所有写请求都失败。读请求和心跳仍然正常，所以没有触发故障转移。"
evidence:
  en: "$primary logged that it couldn't write to its disk, and returned errors at once instead of timing out."
  zh: "$primary 的日志里有写磁盘失败的记录，而且它是立即返回错误，不是超时。"
chapter: 2-master-and-standbys
