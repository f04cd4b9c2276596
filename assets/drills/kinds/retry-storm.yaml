drill: 1
kind: retry-storm
title:
  en: "Retry storm: retries keep the servers overloaded"
  zh: 重试风暴：重试让服务器持续过载
levels: [2, 3]
systems: [shop]
set: [clients.attempts=4]
events:
  - 0s: load 5x
  - 6s: load 1x
place: clients
response: [stop_retries]
prevention: [retry-budget, longer-queues, more-retries, shorter-client-timeout]
clues: [clients1 retries > 60, clients1 requests < 60]
hints:
  - en: The servers get more requests than usual. Who sends them?
    zh: 服务器收到的请求比平时多。是谁发的？
  - en: Compare the clients' new requests with their retries.
    zh: 比较一下客户端的新请求和重试。
  - en: Turn off the clients' retries until the queues are empty.
    zh: 关闭客户端重试，让队列排空。
story:
  en: "A burst of traffic filled the queues for six seconds. From then on requests timed out or were rejected, and were retried, and the retries kept the queues full: a metastable failure."
  zh: 一阵持续六秒的突发流量占满了队列。此后请求不是超时就是被拒绝，随即重试，重试又让队列一直排满，形成亚稳态故障。
defect:
  en: Clients tried each request four times, without a retry budget.
  zh: 客户端每个请求最多尝试四次，而且没有重试预算。
evidence:
  en: The clients' new requests were back to normal, but their retries kept the load high.
  zh: 客户端的新请求早已恢复正常，但重试让负载居高不下。
chapter: overload
