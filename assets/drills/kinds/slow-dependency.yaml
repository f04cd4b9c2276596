drill: 1
kind: slow-dependency
title:
  en: "Slow dependency: calls to another service hold all workers"
  zh: 依赖变慢：对其他服务的调用占满了工作线程
levels: [1, 2]
systems: [shop, two-zones]
vary:
  factor: [150x, 200x]
events:
  - 0s: slow recommender $factor
place: recommender
response: [limit_dependency]
prevention: [dependency-breaker, longer-dependency-timeout, dependency-retries, longer-queues]
clues: [recommender latency > 1000, $app busy > 80]
hints:
  - en: All app servers are busy, but the traffic is normal. What are they waiting for?
    zh: 所有应用服务器都很忙，流量却正常。它们在等什么？
  - en: Read an app server's log, and compare the latency of the services that it calls.
    zh: 看看应用服务器的日志，再比较它调用的各个服务的延迟。
  - en: The shop works without recommendations. Limit the calls to the recommender.
    zh: 没有推荐功能，商城也能用。限制对推荐服务的并发调用。
story:
  en: The recommender became very slow. Each call to it held a worker for up to 1.5 s, so requests that needed no recommendation timed out too.
  zh: 推荐服务变得极慢。每次调用最多占用一个工作线程 1.5 秒，连不需要推荐的请求也跟着超时。
evidence:
  en: The recommender's latency rose first, and the app servers' workers were all busy at the usual traffic.
  zh: 推荐服务的延迟最先升高；流量和平时一样，应用服务器的工作线程却全被占满。
chapter: overload
