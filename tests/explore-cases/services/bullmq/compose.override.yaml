services:
  redis: { image: "redis:7", command: redis-server --appendonly yes --appendfsync always }
  worker: { build: ., command: node api.mjs worker, restart: unless-stopped, depends_on: [db, redis] }
  api: { depends_on: [redis] }
