# A web shop in two zones, each with its own clients. The master starts in $home.
vary:
  primary standby home away: [db-1 db-2 east west, db-2 db-1 west east]
  app bystander: [app-1 app-3, app-2 app-4, app-3 app-2, app-4 app-1]
  balancer: [lb-1, lb-2]
  load: [36, 38, 40]
scenario: |
  title: {en: A web shop in two zones, zh: 双可用区的网上商城}
  load: $load/s
  clients: {sites: 2, timeout: 2s, attempts: 1, canary: 500ms}
  dns: {steering: nearest, ttl: 5s}
  load_balancers: {nodes: 2, prefer_local: true, check: on, retries: off, ejection: off, timeout: 3s}
  app:
    nodes: 4
    workers: 4
    service_time: 90ms
    queue: 100
    fallbacks: {skip_dependency: true}
  dependency: {name: recommender, share: 40%, service_time: 30ms, workers: 100, timeout: 1.5s}
  database:
    nodes: [$primary, $standby]
    replication: {mode: async}
  zones:
    east: [clients1, lb-1, app-1, app-2, db-1]
    west: [clients2, lb-2, app-3, app-4, db-2]
