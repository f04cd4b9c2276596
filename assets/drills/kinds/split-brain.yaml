drill: 1
kind: split-brain
title:
  en: "Split brain: two masters take writes"
  zh: 脑裂：两个主节点同时接受写入
levels: [3]
systems: [two-zones]
set: [database.decision=alone]
events:
  # The clients can still reach both zones.
  - 0s: cut db-1 db-2
  - 0s: cut app-1 db-2
  - 0s: cut app-2 db-2
  - 0s: cut app-3 db-1
  - 0s: cut app-4 db-1
  - 170s: heal
place: [$standby, $primary, east, west]
response: [fence $primary, move_traffic $away]
prevention: [majority, faster-failover, deep-checks, supervisor]
clues: [$primary master > 0, $standby master > 0]
hints:
  - en: Look at the roles of the database nodes.
    zh: 看看各数据库节点的角色。
  - en: When the zones reconnect, the writes of the older master are discarded. Every second adds to them.
    zh: 两个可用区恢复连通后，旧主节点上的写入会被丢弃。每多一秒，就多丢一些。
  - en: Fence $primary, and move the traffic to $away.
    zh: 隔离 $primary，再把流量切到 $away。
story:
  en: The database network between the zones failed. $standby promoted itself while $primary kept taking writes, and only the newer master's history survives.
  zh: 两个可用区之间的数据库网络中断。$standby 自行升为主节点，$primary 却仍在接受写入，而最终只有新主节点的数据会保留下来。
defect:
  en: A standby could promote itself without a majority, and nothing fenced the old master.
  zh: 备节点不需要多数票就能自行提升，旧主节点也不会被隔离。
evidence:
  en: Both database nodes reported that they were master, and both had traffic.
  zh: 两个数据库节点都报告自己是主节点，而且都有流量。
chapter: 2-master-and-standbys
