drill: 1
kind: dead-node
title:
  en: "Dead node: Kubernetes keeps sending requests to its pods"
  zh: 节点宕机：Kubernetes 仍把请求发给它的 Pod
levels: [2]
systems: [kubernetes]
set: [kubernetes.node-monitor-grace-period=5m]
events:
  - 0s: kill $node
place: $node
response: [drain $node]
prevention: [proxy-checks, faster-readiness, longer-pre-stop, disruption-budget]
clues: [$node reporting < 1, $pod reporting < 1, $pod ready > 0]
hints:
  - en: Some pods have stopped reporting. What do they have in common?
    zh: 有几个 Pod 不再上报数据。它们有什么共同点？
  - en: A pod gets requests for as long as the control plane believes that it is ready.
    zh: 只要控制平面认为 Pod 已就绪，它就会一直收到请求。
  - en: Drain $node, so that its pods are replaced on the other nodes.
    zh: 排空 $node，让它的 Pod 在其他节点上重建。
story:
  en: "$node died. Its kubelet could no longer report anything, so its pods stayed ready and kept their share of the requests."
  zh: "$node 宕机。它的 kubelet 无法再上报，所以它的 Pod 一直显示就绪，继续分到请求。"
defect:
  en: This cluster waits five minutes before it marks a node NotReady, and the load balancer had no health checks of its own.
  zh: 这个集群要等五分钟才把节点标记为 NotReady，负载均衡器自己也不做健康检查。
evidence:
  en: "$node and its pods stopped reporting in the same second, while Kubernetes still listed them as ready."
  zh: "$node 和它的 Pod 在同一秒停止上报，Kubernetes 却仍显示它们已就绪。"
chapter: kubernetes
