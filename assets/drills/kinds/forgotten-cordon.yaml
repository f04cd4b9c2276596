drill: 1
kind: forgotten-cordon
title:
  en: "Nodes left cordoned: evicted pods have nowhere to run"
  zh: 节点忘了恢复调度：被驱逐的 Pod 无处可去
levels: [3]
systems: [kubernetes]
vary:
  load: [38]
set: [app.service_time=245ms, app.queue=20]
changes:
  - -20s: {machine: $other_node, en: Inspected the hardware, zh: 检查硬件}
  - -18s: {machine: $third_node, en: Inspected the hardware, zh: 检查硬件}
  - 0s: {machine: $node, en: Drained for maintenance, zh: 排空以便维护}
events:
  - -20s: cordon $other_node
  - -18s: cordon $third_node
  - 0s: drain $node
place: [$other_node, $third_node, $node]
response: [undrain $other_node]
prevention: [disruption-budget, faster-readiness, longer-pre-stop, longer-queues]
clues: [$other_node cordoned > 0, $third_node cordoned > 0]
hints:
  - en: The running pods are overloaded at the usual traffic. Where are the others?
    zh: 流量和平时一样，运行中的 Pod 却过载了。其他 Pod 去哪了？
  - en: Read the control plane's log. Why are pods Pending?
    zh: 看看控制平面的日志：Pod 为什么处于 Pending？
  - en: Uncordon $other_node. More replicas would only be Pending too.
    zh: 恢复 $other_node 的调度。增加副本只会多几个 Pending 的 Pod。
story:
  en: "$node was drained while the other two nodes were still cordoned. Its pods' replacements stayed Pending, and the remaining four couldn't handle the traffic."
  zh: 排空 $node 时，另外两个节点还处于禁止调度的状态。新的 Pod 一直是 Pending，剩下的四个处理不了全部流量。
defect:
  en: No disruption budget kept a drain from evicting pods that had no replacement.
  zh: 没有中断预算，即使 Pod 无处重建，排空也会照样驱逐。
evidence:
  en: Two pods were Pending, and every node was cordoned.
  zh: 两个 Pod 处于 Pending，所有节点都被禁止调度。
chapter: kubernetes
