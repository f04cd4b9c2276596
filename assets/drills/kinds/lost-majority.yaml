drill: 1
kind: lost-majority
title:
  en: "Lost majority: too few database nodes are left to elect a master"
  zh: 失去多数派：剩下的数据库节点不够选出主节点
levels: [2, 3]
systems: [shop]
events:
  - -18s: process_crash $standby
  - 0s: kill $primary
place: [$standby, $primary]
response: [restart $standby]
prevention: [supervisor, faster-failover, semi-sync, more-retries]
clues: [$primary reporting < 1, $standby running < 1, $third master < 1]
hints:
  - en: Which database node is the master now?
    zh: 现在哪个数据库节点是主节点？
  - en: Read the log of $third. How many votes does it get, and how many does it need?
    zh: 看看 $third 的日志：它得到几票，又需要几票？
  - en: Restart the process on $standby, so that two of the three nodes can vote.
    zh: 重启 $standby 上的进程，让三个节点中有两个能投票。
story:
  en: The machine of the master, $primary, died. $third was the only node left, and one out of three is not a majority.
  zh: 主节点 $primary 所在的机器宕机，只剩下 $third，而三个节点中的一个构不成多数派。
defect:
  en: The process on $standby had crashed earlier, and nothing restarted it.
  zh: "$standby 上的进程早已崩溃，却没有任何机制重启它。"
evidence:
  en: "$primary stopped reporting, the process on $standby wasn't running, and $third logged one failed election after another."
  zh: "$primary 不再上报数据，$standby 上的进程没有运行，$third 的日志里是一次又一次失败的选举。"
chapter: 3-clusters
