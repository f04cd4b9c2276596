drill: 1
kind: bad-release
title:
  en: "Bad release: a new version fails requests"
  zh: 发布故障：新版本处理请求时出错
levels: [1, 2]
systems: [shop, two-zones]
changes:
  - 0s: {machine: $app, en: Deployed a new version, zh: 发布新版本}
events:
  - -3s: drain $app
  - -2s: stop $app
  - -1s: restart $app
  - 2s: bad_canary $app
  - 3s: ready $app
place: $app
response: [drain $app, roll_back $app, undrain $app]
prevention: [outlier-ejection, faster-checks, supervisor, longer-queues]
clues: [$app errors > 80, $bystander errors < 10, $app busy < 50, $app changed > 0]
hints:
  - en: Only some requests fail. Compare the app servers with each other.
    zh: 只有一部分请求失败。把几台应用服务器互相比较一下。
  - en: Most outages follow a change. What changed just before the errors began?
    zh: 多数故障都由变更引起。错误出现之前，刚做过什么变更？
  - en: Drain $app, and roll it back. A restart would start the same version again.
    zh: 先排空 $app，再回滚。重启只会再次启动同一个版本。
story:
  en: A new version was deployed to $app, and failed every request. It passed the health checks, and a restart couldn't help.
  zh: "$app 上发布的新版本让所有请求都失败。它能通过健康检查，重启也无济于事。"
evidence:
  en: Only $app returned errors, and they began seconds after its deployment.
  zh: 只有 $app 返回错误，而且错误在它发布后几秒就出现了。
chapter: service
