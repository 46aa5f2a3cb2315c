services:
  redis: { image: "redis:7", command: redis-server --appendonly yes --appendfsync always }
  worker:
    build: .
    command: >-
      .venv/bin/rq worker --url redis://redis --with-scheduler
      --maintenance-interval 2 --job-monitoring-interval 1 --worker-ttl 17
    restart: unless-stopped
    environment: { PYTHONPATH: ../lib }
    depends_on: [db, redis]
  api: { command: .venv/bin/python -u api.py, depends_on: [redis] }
