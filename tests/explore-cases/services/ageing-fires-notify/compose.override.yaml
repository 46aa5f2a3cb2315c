services:
  worker: { build: ., command: node worker.mjs, depends_on: [db] }
