drill: 1
kind: eager-shedding
title:
  en: "Shedding too early: servers with spare capacity reject requests"
  zh: 过早丢弃：服务器还有余力，却在拒绝请求
levels: [3]
systems: [shop]
set: [database.read=12ms]
changes:
  - 0s: {machine: $app, en: Turned on load shedding on all app servers, zh: 在所有应用服务器上开启过载丢弃}
events:
  - 0s: load 2.1x
  - 0s: set app.shed_after=1ms
place: [$app, app-1, app-2, app-3]
response: [stop_shedding]
prevention: [shed-later, longer-queues, faster-checks, longer-cache-ttl]
clues: [$app shedding > 0, clients1 requests < 110]
hints:
  - en: The app servers reject requests. Their logs say why.
    zh: 应用服务器在拒绝请求，原因见日志。
  - en: Load shedding protects servers that are overloaded. Are they? Compare the traffic and the busy workers with before.
    zh: 过载丢弃保护的是过载的服务器。它们真的过载了吗？把流量和线程占用率与之前比一比。
  - en: The servers can handle this traffic. Stop shedding load.
    zh: 服务器处理得了这些流量。关闭过载丢弃。
story:
  en: Load shedding was turned on as the traffic doubled. The servers could handle that traffic, but rejected nearly every request that had to wait for a worker.
  zh: 流量翻倍的同时开启了过载丢弃。服务器本来处理得了这些流量，却拒绝了几乎所有需要等待线程的请求。
defect:
  en: The limit for waiting in the queue was 1 ms.
  zh: 排队时间的上限被设成了 1 毫秒。
evidence:
  en: The app servers logged load shedding at only twice the usual traffic, while workers were idle part of the time.
  zh: 流量只有平时的两倍，工作线程也不时空闲，应用服务器却记录了过载丢弃。
chapter: overload
