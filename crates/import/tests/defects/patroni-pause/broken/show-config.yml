loop_wait: 2
pause: true
retry_timeout: 8
ttl: 20
