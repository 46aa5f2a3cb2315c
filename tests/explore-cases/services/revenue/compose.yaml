services:
  api:
    image: node:26
    working_dir: /app
    volumes: [".:/app"]
    command: node api.mjs
    expose: [8080]
    depends_on: [cache]
  cache:
    image: redis:7
    command: redis-server --appendonly yes
