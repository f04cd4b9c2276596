drill: 1
kind: expired-certificate
title: "Expired certificate: an app server can't connect to the database"
levels: [1, 2]
systems: [two-zones]
events:
  - 0s: cut $app $primary
logs:
  - 1s: {machine: $app, en: "x509: certificate has expired"}
actions:
  renew_cert: {en: Renew the certificate of, zh: 更新证书, machine: $app, takes: 6s, events: [mend $app $primary]}
  drain: Take out
place: $app
response: [renew_cert $app]
prevention: [outlier-ejection, longer-queues, faster-failover]
clues: [$app failed_calls > 10, $bystander failed_calls < 3]
hints: [Read the logs.]
story: The certificate of $app expired.
evidence: Only the queries of $app failed, and its log named the certificate.
