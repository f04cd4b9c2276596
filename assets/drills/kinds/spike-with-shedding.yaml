drill: 1
kind: spike-with-shedding
title:
  en: "Real overload: load shedding rejects what the servers can't handle"
  zh: 确实过载：过载丢弃拒绝的是服务器处理不了的请求
levels: [3]
systems: [shop]
vary:
  factor: [4.2x, 4.4x]
set: [database.read=12ms]
distractions:
  - changes:
      - 0s: {machine: $app, en: Turned on load shedding on all app servers, zh: 在所有应用服务器上开启过载丢弃}
    events:
      - 0s: set app.shed_after=200ms
    why:
      en: It limited the damage. Without it, the queues would have filled, and far more requests would have failed.
      zh: 它减轻了损失。如果不开启，队列会被占满，失败的请求要多得多。
events:
  - 0s: load $factor
place: [clients, app-1, app-2, app-3]
response: [add_servers]
prevention: [autoscaling, no-shedding, longer-queues, longer-cache-ttl]
clues: [$app shedding > 0, clients1 requests > 120]
hints:
  - en: The app servers reject requests. Their logs say why.
    zh: 应用服务器在拒绝请求，原因见日志。
  - en: Load shedding protects servers that are overloaded. Are they? Compare the traffic and the busy workers with before.
    zh: 过载丢弃保护的是过载的服务器。它们真的过载了吗？把流量和线程占用率与之前比一比。
  - en: Keep shedding load, and add app servers.
    zh: 保持过载丢弃，并增加应用服务器。
story:
  en: The users sent over four times as many requests as usual. The servers served what they could, and rejected the rest.
  zh: 用户请求涨到平时的四倍多。服务器尽力处理了一部分，拒绝了其余的请求。
defect:
  en: Nothing added servers when the load rose.
  zh: 负载升高时不会自动扩容。
evidence:
  en: The app servers logged load shedding at over four times the usual traffic, with nearly all workers busy.
  zh: 流量达到平时的四倍多，工作线程几乎全忙，应用服务器记录了过载丢弃。
chapter: overload
