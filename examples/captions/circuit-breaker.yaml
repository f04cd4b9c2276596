title: {en: A circuit breaker, zh: 熔断器}
load: 20/s
app:
  nodes: 1
  workers: 16
  database:
    timeout: 500ms
    circuit_breaker: {open: 8s}
database: {nodes: [db]}
clients: [users]
view: {plain: true}
until: 24s
events:
  - 0s: say "Closed: every call goes through to the database." "关闭状态：所有调用都发往数据库。"
  - 6s: freeze db for 6s
  - 6s: say "The database hangs, and calls start to time out." "数据库卡住，调用开始超时。"
  - 6s: highlight db
  - 7s: say "Open: calls fail at once, so no worker has to wait." "打开状态：调用直接失败，不再占用工作线程。"
  - 7s: highlight app
  - 12s: say "The database is back. After 8 s, the breaker lets trial calls through." "数据库已恢复。熔断满 8 秒后进入半开状态，放行试探请求。"
  - 16s: say "They succeeded, so the breaker has closed again." "试探成功，熔断器重新关闭。"
  - 16s: highlight app
