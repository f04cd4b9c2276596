drill: 1
kind: bad-rollout
title:
  en: "Bad rollout: the pods of the new version are ready, but fail requests"
  zh: 发布故障：新版本的 Pod 已就绪，处理请求却出错
levels: [3]
systems: [kubernetes]
set: [app.maxUnavailable=0, app.minReadySeconds=600]
changes:
  - 0s: {machine: deployment, en: Started a slow rollout of v2, zh: 开始逐步发布 v2}
events:
  - 0s: rollout failing
place: deployment
response: [undo_rollout]
prevention: [app-readiness, faster-readiness, longer-pre-stop, disruption-budget]
clues: [app-7 errors > 80, app-8 errors > 80, $pod errors < 10]
hints:
  - en: "Only some requests fail. Compare the pods: their requests, errors, versions and nodes."
    zh: 只有一部分请求失败。比较各个 Pod 的请求量、错误率、版本和所在节点。
  - en: Do the pods that stand out share a version, or a node?
    zh: 异常的 Pod 是同一个版本，还是在同一个节点上？
  - en: Undo the rollout. A deleted pod comes back with the same version.
    zh: 回滚发布。删除的 Pod 会以相同的版本重建。
story:
  en: The rollout started two pods of v2, which failed every request. They passed their readiness probe, so they got their share of the traffic.
  zh: 这次发布启动了两个 v2 的 Pod，它们让所有请求都失败。它们能通过就绪探针，所以照样分到流量。
defect:
  en: The readiness probe only checked that the port was open.
  zh: 就绪探针只检查端口是否打开。
evidence:
  en: Only the pods of v2 returned errors, although they ran on the same nodes as healthy pods of v1.
  zh: 只有 v2 的 Pod 返回错误，而同样的节点上，v1 的 Pod 是正常的。
chapter: kubernetes
