# A web shop in one data centre. Its database can carry the load only while the cache is warm.
vary:
  primary standby third: [db-1 db-2 db-3, db-2 db-3 db-1, db-3 db-1 db-2]
  app bystander: [app-1 app-2, app-1 app-3, app-2 app-1, app-2 app-3, app-3 app-1, app-3 app-2]
  balancer: [lb-1, lb-2]
  load: [36, 38, 40]
scenario: |
  title: {en: A web shop, zh: 网上商城}
  load: $load/s
  clients: {timeout: 2s, attempts: 1, canary: 500ms}
  load_balancers: {nodes: 2, keepalived: true, check: on, retries: off, ejection: off, timeout: 3s}
  app:
    nodes: 3
    workers: 4
    service_time: 90ms
    queue: 100
    fallbacks: {skip_dependency: true}
  cache: {items: 100, ttl: 10m, start: preloaded}
  dependency: {name: recommender, share: 30%, service_time: 30ms, workers: 100, timeout: 1.5s}
  database:
    nodes: [$primary, $standby, $third]
    read: 60ms
    replication: {mode: async}
