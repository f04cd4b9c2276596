drill: 1
kind: one-way-partition
title:
  en: "One-way partition: packets between two machines are lost in one direction"
  zh: 单向网络分区：两台机器之间有一个方向不通
levels: [2]
systems: [shop, two-zones]
events:
  - 0s: cut $primary -> $app
place: [$app, $primary]
response: [drain $app]
prevention: [outlier-ejection, faster-checks, faster-failover, longer-queues]
clues: [$app failed_calls > 15, $bystander failed_calls < 3, $primary errors < 3, $app busy > 55]
hints:
  - en: Only some requests fail. Compare the app servers with each other.
    zh: 只有一部分请求失败。把几台应用服务器互相比较一下。
  - en: One app server's calls time out. Do the others have trouble with the same machine?
    zh: 有一台应用服务器的调用超时了。其他服务器调用同一台机器时有问题吗？
  - en: Drain $app. A restart doesn't repair the network.
    zh: 排空 $app。重启修不好网络。
story:
  en: Packets from $primary to $app were lost. Both machines were healthy and passed their checks, but $app got no answer to its queries.
  zh: "$primary 发往 $app 的数据包全部丢失。两台机器都正常，也都通过了检查，但 $app 的查询收不到响应。"
evidence:
  en: Only the calls from $app to $primary timed out. The other app servers reached it, and it reported no errors.
  zh: 只有 $app 对 $primary 的调用超时。其他应用服务器都能访问它，它自己也没有报错。
chapter: service
