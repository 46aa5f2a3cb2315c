services:
  redis: { image: "redis:7", command: redis-server --appendonly yes --appendfsync always }
  worker:
    build: .
    command: .venv/bin/saq app.settings
    restart: unless-stopped
    environment: { PYTHONPATH: ../lib }
    depends_on: [db, redis]
  api: { command: .venv/bin/python -u app.py, depends_on: [redis] }
