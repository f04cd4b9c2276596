drill: 1
kind: tight-bulkhead
title:
  en: "Bulkhead too tight: calls to a healthy dependency are rejected"
  zh: 舱壁过窄：依赖服务正常，对它的调用却被拒绝
levels: [3]
systems: [shop]
set: [database.read=12ms, app.workers=6, app.fallbacks.skip_dependency=false, dependency.share=60%, dependency.service_time=130ms]
changes:
  - 0s: {machine: $app, en: Limited the concurrent calls of all app servers to the recommender, zh: 限制所有应用服务器对推荐服务的并发调用}
events:
  - 0s: set dependency.bulkhead=1
place: [$app, app-1, app-2, app-3]
response: [unlimit_dependency]
prevention: [optional-dependency, longer-dependency-timeout, longer-queues, dependency-retries]
clues: [$app limiting > 0, recommender latency < 500]
hints:
  - en: Read an app server's log. Which calls does it reject?
    zh: 看看应用服务器的日志，它拒绝了哪些调用？
  - en: A limit on concurrent calls is reached if it is too low, or if the calls take too long. Look at the recommender's latency.
    zh: 并发达到上限，可能是上限太低，也可能是调用太慢。看看推荐服务的延迟。
  - en: The recommender is as fast as before. Stop limiting the calls to it.
    zh: 推荐服务和之前一样快。取消对它的调用限制。
story:
  en: Each app server was limited to one call to the recommender at a time. The usual traffic needs more, so the other calls were rejected.
  zh: 每台应用服务器被限制为同一时间只能调用一次推荐服务。平时的流量就不止这些，多出来的调用都被拒绝了。
defect:
  en: A request failed if it couldn't get its recommendations.
  zh: 拿不到推荐内容，整个请求就会失败。
evidence:
  en: The app servers logged that they had reached the concurrency limit, although the recommender's latency hadn't risen.
  zh: 应用服务器记录了并发已满，推荐服务的延迟却没有升高。
chapter: overload
