drill: 1
kind: unreachable-node
title:
  en: "Unreachable node: it is Ready, but requests can't reach its pods"
  zh: 节点网络不通：节点是 Ready，请求却到不了它的 Pod
levels: [3]
systems: [kubernetes]
set: [app.maxUnavailable=0, app.minReadySeconds=600]
distractions:
  - changes:
      - -7s: {machine: deployment, en: Started a slow rollout of v2, zh: 开始逐步发布 v2}
    events:
      - -7s: rollout
    why:
      en: v2 worked, and the pods of v1 on $node were just as unreachable.
      zh: v2 没有问题，$node 上 v1 的 Pod 同样无法访问。
events:
  - 0s: cut lb-1 $node
place: $node
response: [drain $node]
prevention: [proxy-checks, app-readiness, faster-readiness, disruption-budget]
clues: [$pod requests < 1, $pod ready > 0, $node ready > 0]
hints:
  - en: "Only some requests fail. Compare the pods: their requests, errors, versions and nodes."
    zh: 只有一部分请求失败。比较各个 Pod 的请求量、错误率、版本和所在节点。
  - en: Do the pods that stand out share a version, or a node?
    zh: 异常的 Pod 是同一个版本，还是在同一个节点上？
  - en: Drain $node. Undoing the rollout doesn't repair the network.
    zh: 排空 $node。回滚发布修不好网络。
story:
  en: The link between the load balancer and $node failed. The node still reached the control plane, and its kubelet still reached its pods, so they stayed ready.
  zh: 负载均衡器与 $node 之间的链路中断。该节点仍能联系控制平面，kubelet 也能探测本机的 Pod，所以它们一直显示就绪。
defect:
  en: The load balancer relied on the readiness probes, which never leave the node.
  zh: 负载均衡器只依赖就绪探针，而探针不会离开本节点。
evidence:
  en: The pods on $node were ready but got no requests, and the load balancer's calls to them timed out.
  zh: "$node 上的 Pod 已就绪，却收不到请求，负载均衡器对它们的调用全部超时。"
chapter: kubernetes
