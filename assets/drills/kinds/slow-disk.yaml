drill: 1
kind: slow-disk
title:
  en: "Slow disk: the database's writes wait for the disk"
  zh: 磁盘变慢：数据库的写入一直在等磁盘
levels: [2]
systems: [shop, two-zones]
vary:
  sync: [1500ms, 2s]
events:
  - 0s: slow_disk $primary $sync
place: $primary
response: [fence $primary]
prevention: [write-probe, faster-failover, disk-cleanup, semi-sync]
clues: [$primary unsynced > 3, $primary disk_errors < 1]
hints:
  - en: "Read an app server's log: which calls time out?"
    zh: 看看应用服务器的日志：哪些调用超时了？
  - en: Compare the master's metrics with a standby's.
    zh: 比较主节点和备节点的指标。
  - en: A switchover needs the old master to write. Fence $primary, so that a standby takes over.
    zh: 正常切换需要旧主节点写盘。隔离 $primary，让备节点接管。
story:
  en: The disk of $primary took $sync for each sync, so writes timed out. Heartbeats don't touch the disk, and nothing triggered a failover.
  zh: "$primary 的磁盘每次落盘要 $sync，写请求因此超时。心跳不经过磁盘，所以没有触发故障转移。"
evidence:
  en: Writes were waiting for the disk on $primary alone, and it logged no disk errors.
  zh: 只有 $primary 上有写入在等待落盘，日志里也没有磁盘错误。
chapter: 2-master-and-standbys
