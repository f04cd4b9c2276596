drill: 1
kind: cache-stampede
title:
  en: "Cache stampede: cache misses overload the database"
  zh: 缓存击穿：大量未命中的请求压垮了数据库
levels: [2, 3]
systems: [shop]
set:
  - clients.read=100%
  - clients.canary_writes=true
  - cache.items=3
  - database.read=80ms
  - app.workers=30
  - app.connections=30
  - app.database.timeout=1.5s
events:
  - 0s: process_crash cache-1
  - 3s: restart cache-1
place: [cache-1, $primary]
response: [coalesce]
prevention: [coalescing, longer-cache-ttl, more-connections, one-more-server]
clues: [cache-1 hit_ratio < 50, $primary queue > 10]
hints:
  - en: The database gets more queries than before, although the traffic is normal.
    zh: 流量正常，数据库的查询却比之前多。
  - en: Look at the cache's hit ratio, and at the master's queue.
    zh: 看看缓存命中率和主节点的队列。
  - en: Coalesce the cache misses, and give $primary time to work off its queue.
    zh: 开启请求合并，等 $primary 处理完积压的查询。
story:
  en: The cache restarted and lost its hot items. Every miss sent its own expensive query, so the queries timed out before they could refill the cache.
  zh: 缓存重启后丢失了热点数据。每次未命中都单独发起一次昂贵的查询，查询还没来得及回填缓存就超时了。
defect:
  en: The database could carry the load only with a warm cache, and misses weren't coalesced.
  zh: 数据库只有在缓存命中时才扛得住负载，未命中的请求也没有合并。
evidence:
  en: The cache's hit ratio dropped and stayed low, while queries piled up on $primary.
  zh: 缓存命中率下降后一直没有回升，同时查询在 $primary 上不断积压。
chapter: overload
