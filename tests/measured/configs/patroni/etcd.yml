name: etcd-1
data-dir: /run/etcd
listen-client-urls: http://192.0.2.11:2379
advertise-client-urls: http://192.0.2.11:2379
listen-peer-urls: http://192.0.2.11:2380
initial-advertise-peer-urls: http://192.0.2.11:2380
initial-cluster: etcd-1=http://192.0.2.11:2380
enable-grpc-gateway: true
