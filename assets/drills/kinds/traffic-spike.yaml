drill: 1
kind: traffic-spike
title:
  en: "Traffic spike: users send more requests than the servers can handle"
  zh: 流量突增：用户请求超出了服务器的处理能力
levels: [1, 2]
systems: [shop]
vary:
  factor: [4x, 4.2x]
# The app servers are the bottleneck, not the database.
set: [database.read=12ms]
events:
  - 0s: load $factor
place: [clients, app-1, app-2, app-3]
response: [shed_load, add_servers]
prevention: [autoscaling, longer-queues, longer-cache-ttl, more-retries]
clues: [clients1 requests > 100, $app busy > 80]
hints:
  - en: Compare the number of requests with that before the alert.
    zh: 把现在的请求量和告警之前比一比。
  - en: "Look at the clients: are these new requests, or retries?"
    zh: 看看客户端：多出来的是新请求，还是重试？
  - en: Shed load, so that some requests succeed at once. Then add app servers.
    zh: 先开启过载丢弃，让一部分请求马上成功，再增加应用服务器。
story:
  en: The users sent about four times as many requests as usual. The queues filled, and nearly every answer came after its client had given up.
  zh: 用户请求涨到平时的四倍左右。队列被占满，几乎所有响应都在客户端放弃之后才返回。
evidence:
  en: The clients' own requests rose, without any retries, and every app server was fully busy.
  zh: 客户端的新请求增多，没有重试，每台应用服务器都满负荷运行。
chapter: overload
