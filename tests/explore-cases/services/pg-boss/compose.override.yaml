services:
  worker: { build: ., command: node api.mjs worker, restart: unless-stopped, depends_on: [db] }
