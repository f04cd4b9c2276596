drill: 1
kind: hung-dependency
title:
  en: "Hung dependency: it no longer answers, and a bulkhead contains the damage"
  zh: 依赖服务挂起：它不再响应，舱壁隔离限制了影响范围
levels: [3]
systems: [shop]
set: [database.read=12ms, app.fallbacks.skip_dependency=false]
distractions:
  - changes:
      - -2s: {machine: $app, en: Limited the concurrent calls of all app servers to the recommender, zh: 限制所有应用服务器对推荐服务的并发调用}
    events:
      - -2s: set dependency.bulkhead=2
    why:
      en: It limited the damage. Without it, the hanging calls would have held every worker.
      zh: 它减轻了损失。没有这项限制，挂起的调用会占满所有工作线程。
events:
  - 0s: hang recommender
place: recommender
response: [restart recommender]
prevention: [optional-dependency, longer-dependency-timeout, longer-queues, dependency-retries]
clues: [$app limiting > 0, recommender latency > 1000]
hints:
  - en: Read an app server's log. Which calls does it reject?
    zh: 看看应用服务器的日志，它拒绝了哪些调用？
  - en: A limit on concurrent calls is reached if it is too low, or if the calls take too long. Look at the recommender's latency.
    zh: 并发达到上限，可能是上限太低，也可能是调用太慢。看看推荐服务的延迟。
  - en: Keep the limit, and restart the recommender.
    zh: 保留限制，重启推荐服务。
story:
  en: The recommender's process hung. Calls to it timed out or were rejected by the bulkhead, so the requests that needed it failed.
  zh: 推荐服务的进程挂起。对它的调用要么超时，要么被舱壁隔离拒绝，需要推荐的请求因此失败。
defect:
  en: A request failed if it couldn't get its recommendations.
  zh: 拿不到推荐内容，整个请求就会失败。
evidence:
  en: The recommender's latency rose to the callers' timeout, and the app servers logged that they had reached the concurrency limit.
  zh: 推荐服务的延迟升到了调用方的超时时间，应用服务器记录了并发已满。
chapter: overload
