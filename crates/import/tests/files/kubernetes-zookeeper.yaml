apiVersion: v1
kind: ConfigMap
metadata: {name: timing}
data:
  ZOO_TICK_TIME: "3000"
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zk}
spec:
  replicas: 5
  template:
    spec:
      containers:
        - image: bitnami/zookeeper:3.9
          envFrom:
            - configMapRef: {name: timing}
          env:
            - name: ZOO_INIT_LIMIT
              value: "7"
