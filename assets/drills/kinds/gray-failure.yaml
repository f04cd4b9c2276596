drill: 1
kind: gray-failure
title:
  en: "Gray failure: an unchanged server fails requests but passes its health checks"
  zh: 灰色故障：没有变更过的服务器处理不了请求，健康检查却能通过
levels: [1, 2]
systems: [shop, two-zones]
events:
  - 0s: gray $app
place: $app
response: [drain $app]
prevention: [deep-checks, faster-checks, supervisor, longer-queues]
clues: [$app errors > 80, $bystander errors < 10, $app busy < 50, $app changed < 1]
hints:
  - en: Only some requests fail. Compare the app servers with each other.
    zh: 只有一部分请求失败。把几台应用服务器互相比较一下。
  - en: A health check can pass while requests fail. Look at each server's errors and recent changes.
    zh: 健康检查通过，不代表请求能成功。看看每台服务器的错误率和最近变更。
  - en: Drain or restart $app.
    zh: 排空或重启 $app。
story:
  en: The process on $app got into a state in which it failed every request. It still answered health checks, so it kept getting its share of the traffic.
  zh: "$app 上的进程进入异常状态，所有请求都失败。它仍能响应健康检查，所以一直分到流量。"
evidence:
  en: Only $app returned errors. It wasn't busy, and its errors didn't start with a deployment.
  zh: 只有 $app 返回错误。它并不繁忙，出错前也没有发布过新版本。
chapter: service
