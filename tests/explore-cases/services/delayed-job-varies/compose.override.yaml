services:
  worker: { build: ., command: node worker.mjs, restart: unless-stopped, depends_on: [db] }
