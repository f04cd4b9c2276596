scope: shop
name: pg-1

restapi:
  listen: 192.0.2.1:8008
  connect_address: 192.0.2.1:8008

etcd3:
  hosts: 192.0.2.11:2379

bootstrap:
  dcs:
    ttl: 20
    loop_wait: 5
    retry_timeout: 5

postgresql:
  listen: 192.0.2.1:5432
  connect_address: 192.0.2.1:5432
  data_dir: /run/postgresql
  bin_dir: /usr/lib/postgresql/15/bin
  pgpass: /run/pgpass
  basebackup:
    checkpoint: fast
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
      password: example
  pg_hba:
    - host all all 192.0.2.0/24 trust
    - host replication all 192.0.2.0/24 trust
  parameters:
    shared_buffers: 16MB
    unix_socket_directories: ""
