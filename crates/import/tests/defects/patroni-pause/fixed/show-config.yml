loop_wait: 2
pause: false
retry_timeout: 8
ttl: 20
