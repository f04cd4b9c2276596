drill: 1
kind: split-brain
title:
  en: "Split brain: two masters take writes"
  zh: 脑裂：两个主节点同时接受写入
levels: [3]
systems: [two-zones]
# Without fencing by epochs, the data of whichever master remains is kept, so you can fence either.
set: [database.decision=alone, database.fencing.epochs=false]
events:
  # The clients can still reach both zones.
  - 0s: cut db-1 db-2
  - 0s: cut app-1 db-2
  - 0s: cut app-2 db-2
  - 0s: cut app-3 db-1
  - 0s: cut app-4 db-1
  - 170s: heal
place: [$standby, $primary, east, west]
response: [move_traffic $home, fence $standby]
prevention: [majority, faster-failover, slower-failover, supervisor]
clues: [$primary master > 0, $standby master > 0]
hints:
  - en: Look at the roles of the database nodes.
    zh: 看看各数据库节点的角色。
  - en: When the zones reconnect, one master's writes are discarded. Every second adds to them.
    zh: 两个可用区恢复连通后，其中一个主节点上的写入会被丢弃。每多一秒，就多丢一些。
  - en: "Keep one master: move the traffic to $home, and fence $standby."
    zh: 只保留一个主节点：把流量切到 $home，再隔离 $standby。
story:
  en: The database network between the zones failed. $standby promoted itself while $primary kept taking writes, and only one of the two histories can be kept.
  zh: 两个可用区之间的数据库网络中断。$standby 自行升为主节点，$primary 却仍在接受写入，而最终只能保留其中一个节点的数据。
defect:
  en: A standby could promote itself without a majority, and nothing fenced the old master.
  zh: 备节点不需要多数票就能自行提升，旧主节点也不会被隔离。
evidence:
  en: Both database nodes reported that they were master, and both had traffic.
  zh: 两个数据库节点都报告自己是主节点，而且都有流量。
chapter: 2-master-and-standbys
