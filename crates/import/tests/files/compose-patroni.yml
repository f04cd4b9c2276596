x-database: &database
  image: example/postgres
  environment:
    PATRONI_SUPERUSER_PASSWORD: hunter2
    PATRONI_ETCD3_HOSTS: store:2379
    PATRONI_TTL: 99
    PATRONI_CONFIGURATION: |
      scope: orders
      bootstrap:
        dcs:
          ttl: 50
services:
  store:
    image: example/etcd:v3.5.15
    command: >
      etcd --name store --initial-cluster store=http://store:2380
      --election-timeout 3000
  left: *database
  right: *database
  metrics:
    image: example/patroni-exporter
