# A web shop on three Kubernetes nodes. $pod starts on $node.
vary:
  primary standby: [db-1 db-2, db-2 db-1]
  node pod other_node third_node: [node-1 app-1 node-2 node-3, node-2 app-2 node-3 node-1, node-3 app-3 node-1 node-2]
  balancer: [lb-1]
  load: [36, 38, 40]
scenario: |
  title: {en: A web shop on Kubernetes, zh: Kubernetes 上的网上商城}
  load: $load/s
  clients: {timeout: 2s, attempts: 1, canary: 500ms}
  load_balancers: {nodes: 1, check: off, retries: off, ejection: off, timeout: 3s}
  kubernetes: {nodes: 3}
  app:
    replicas: 6
    workers: 2
    service_time: 90ms
    queue: 100
    startup: 4s
    preStop: 3s
    readinessProbe: {periodSeconds: 2, dependsOn: port}
  database:
    nodes: [$primary, $standby]
    replication: {mode: async}
